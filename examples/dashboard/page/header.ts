import { html, nothing, type TemplateResult } from 'lit-html'
import { seesBetter } from '../failover'
import { type Agent, isAlone } from '../state'
import { redraw, select } from './choices'
import { countOf, minuteOf, timeOf, visible } from './text'
import type { View } from './view'

export function header(
  { connection, agents, health, members, asOf, condition, reason }: View,
  paused: boolean,
  pause: () => void,
): TemplateResult {
  const started = health?.started
  const facts = health && [
    started && `${started.earlier ? 'started before' : 'started'} ${minuteOf(started.since)}`,
    health.encrypted
      ? `encrypted${health.keys === undefined ? '' : ` with ${countOf(health.keys, 'key')}`}`
      : 'not encrypted',
  ]
  return html`<header class="row">
      <img src="icon.svg" alt="" width="28" height="28" />
      <h1>${visible(health?.name ?? 'Serf')}</h1>
      <span class="connection" data-word=${condition}><i></i>${condition}</span>
      <span class="facts">${[connection.address, ...(facts ?? [])].filter(Boolean).join(' · ')}</span>
      ${
        'Notification' in globalThis && Notification.permission === 'default'
          ? html`<button @click=${() => Notification.requestPermission().then(redraw)}>Notify me</button>`
          : nothing
      }
      ${select('theme', 'Theme', ['System theme', 'Light', 'Dark'])}
      <button id="pause" aria-pressed=${paused} @click=${pause}>${paused ? 'Resume' : 'Pause'}</button>
    </header>
    ${
      reason === undefined
        ? nothing
        : html`<p class="problem">
            ${visible(reason)} ${asOf === undefined ? nothing : html`<b>Last updated ${timeOf(asOf)}.</b>`}
          </p>`
    }
    ${
      reason === undefined && isAlone(members)
        ? html`<p class="problem">
            This agent sees no other member. They may all be down, or the agent may be cut off from them.
          </p>`
        : nothing
    }
    ${agents.length > 1 && connection.status === 'ready' ? agentList(agents, connection.address) : nothing}`
}

/** Shows which agent is in use, and whether the others could take over. */
function agentList(agents: readonly Agent[], current: string): TemplateResult {
  const inUse = agents.find(({ address }) => address === current)
  const conditionOf = (agent: Agent): [status: string, text: string] => {
    if (agent === inUse) return ['alive', 'in use']
    if (agent.problem) return ['failed', agent.problem.error]
    if (agent.alive === undefined) return ['none', 'has not answered yet']
    return seesBetter(inUse, agent) ? ['failed', 'is cut off from the cluster'] : ['alive', 'on standby']
  }
  return html`<p class="row agents">
    ${agents.map((agent) => {
      const [status, text] = conditionOf(agent)
      return html`<span data-status=${status} title="${agent.address} ${agent.problem?.remedy ?? ''}">
        <i></i>${visible(agent.name ?? agent.address)} <small>${text}</small>
      </span>`
    })}
  </p>`
}
