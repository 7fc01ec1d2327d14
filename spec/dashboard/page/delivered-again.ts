import { SerfAgent } from '../../support/agents/serf-agent'
import { API, dashboardOf, event } from '../dashboard'
import { built, open } from './browser'

/** For each mark, whether all of its text is inside the part of the row that is not cut off. */
const MARKS_ARE_WHOLE = `[...document.querySelectorAll('.event small:not(.extra)')].map((mark) => {
  const range = document.createRange()
  range.selectNodeContents(mark)
  const { right, bottom, width } = range.getBoundingClientRect()
  const boxes = [mark.parentElement, mark.closest('summary')].map((part) => part.getBoundingClientRect())
  return width > 0 && boxes.every((box) => right <= box.right + 1 && bottom <= box.bottom + 1)
})`

it.concurrent('a closed row shows "delivered again" at every width', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  const yesterday = Date.now() - 86_400_000
  dashboard.cluster.addEvents(
    [
      { name: 'deploy', text: '{"service":"api","version":"1.2.3"}', at: Date.now() },
      { name: 'deploy', text: 'x'.repeat(400), at: yesterday },
      { name: 'n'.repeat(200), text: '', at: Date.now() },
    ].map(({ name, text, at }) => ({
      at,
      type: 'user',
      names: [name],
      ltime: 1,
      payload: { text },
      redelivered: true,
      firstAt: yesterday,
    })),
  )
  await event(page, '1.2.3').getByText('delivered again, first at').waitFor()
  // The panel is narrowest at 901 px, beside the members.
  for (const width of [320, 390, 900, 901, 1024, 1280, 1920]) {
    await page.setViewportSize({ width, height: 860 })
    expect({ width, marks: await page.evaluate(MARKS_ARE_WHOLE) }).toEqual({
      width,
      marks: [true, true, true],
    })
  }
})
