import { ownerOf } from 'serfx'
import { memberOf } from '../support/agents/member-of'

it('ownerOf picks the same owner in any order if two members have the same hash for a key', () => {
  // Found by trying names until two had the same weight for `invoices`.
  const names = ['web-87748', 'web-780892']
  const ownerAmong = (order: string[]) =>
    ownerOf(new Map(order.map((name) => [name, memberOf(name)])), 'invoices')?.name
  expect([ownerAmong(names), ownerAmong(names.toReversed())]).toEqual(['web-780892', 'web-780892'])
})
