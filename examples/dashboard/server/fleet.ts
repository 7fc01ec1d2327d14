/** A simulated member. */
export interface FleetMember {
  name: string
  addr: string
  tags: { role: string; zone: string; rack: string; version: string }
}

const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c', 'us-east-1a']
/** A role that is listed several times has more members. */
const ROLES = ['api', 'web', 'worker', 'api', 'web', 'postgres', 'worker', 'api', 'webhook', 'redis', 'web']
const RACKS_PER_ZONE = 12

/** Members with names such as `prod-eu-west-1-api-0001`, spread evenly over the zones. */
export function fleet(size: number): FleetMember[] {
  const numbers = new Map<string, number>()
  return Array.from({ length: size }, (_, index) => {
    const [zoneIndex, inZone] = [index % ZONES.length, Math.floor(index / ZONES.length)]
    const [zone = '', role = ''] = [ZONES[zoneIndex], ROLES[inZone % ROLES.length]]
    const group = `prod-${zone.slice(0, -1)}-${role}`
    const number = (numbers.get(group) ?? 0) + 1
    numbers.set(group, number)
    const rack = `r${zoneIndex * RACKS_PER_ZONE + (inZone % RACKS_PER_ZONE) + 1}`
    return {
      name: `${group}-${String(number).padStart(4, '0')}`,
      addr: `10.${zoneIndex + 1}.${Math.floor(inZone / 240)}.${10 + (inZone % 240)}`,
      tags: { role, zone, rack, version: '1.4.0' },
    }
  })
}
