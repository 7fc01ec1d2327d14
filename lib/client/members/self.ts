import { filter, type Observable, switchMap } from 'rxjs'
import type { Member } from '../../members/member'
import type { Run } from '../../protocol/call'
import { statsCall } from '../../protocol/calls/agent'
import { memberCall } from '../../protocol/calls/members'

/** See `Client.self`. */
export const selfOf = (run: Run): Observable<Member> =>
  run(statsCall()).pipe(
    switchMap(({ agent }) => run(memberCall(agent.name))),
    filter((member) => member !== undefined),
  )
