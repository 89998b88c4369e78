import type { ResolvedScenario } from '../../scenario/config.js';
import { roundTripUs } from '../../scenario/resolve-network.js';
import { isCrowded } from './crowding.js';
import { evenLayout } from './even-layout.js';
import type { Cast, Layout, Size, StageLook } from './layout.js';
import { zoneLayout } from './zone-layout.js';

const NARROW = 480;
/** Round trips count as equal if they differ by less than this, or by less than a quarter. */
const SAME_US = 1000;

/** Places members and apiservers: on a ring if all round trips are equal, otherwise by zones and round trips. */
export function arrange({ cluster, network }: ResolvedScenario, size: Size, look: StageLook = {}): Layout {
  const hosts = network.hosts.map(({ name }) => name);
  const members = hosts.slice(0, cluster.members.length);
  const isStacked = cluster.topology === 'stacked';
  const apiservers = isStacked ? members.slice(0, cluster.apiservers) : hosts.slice(members.length);
  const zones = new Map(network.hosts.map(({ name, zone }) => [name, zone]));
  const cast: Cast = {
    members,
    clients: look.isBare ? [] : apiservers,
    isStacked,
    roundTrip: (one, other) => roundTripUs(network, one, other),
    zoneOf: (host) => zones.get(host),
    zones: look.zones ?? [],
    zoneRoundTrip: (one, other) => 2 * (network.config.zoneLatencyUs[one]?.[other] ?? 0),
    size,
    isNarrow: size.width < NARROW,
    isRoomy: members.length <= (size.width < NARROW ? 5 : 7),
  };
  const layoutOf = cast.zones.length === 0 && areEquallyFar(cast) ? evenLayout : zoneLayout;
  const layout = layoutOf(cast);
  return layout.isRoomy && !look.staysLarge && isCrowded(layout) ? layoutOf({ ...cast, isRoomy: false }) : layout;
}

/** How much a stage can be magnified in a box before its things get in each other's way. */
export function zoomFor({ cluster, network }: ResolvedScenario, { width, height }: Size): number {
  const count = cluster.members.length;
  const needsRoom = cluster.topology === 'stacked' || network.hosts.some(({ zone }) => zone !== undefined);
  const least =
    count > 5
      ? { width: 720, height: 400 }
      : count > 3 || needsRoom
        ? { width: 640, height: 320 }
        : { width: 540, height: 260 };
  const zoom = Math.min(width / least.width, height / least.height);
  // A phone has a layout of its own if it stands upright, and too little height if it lies on its side.
  if (width >= NARROW) return zoom;
  return count > 3 || needsRoom ? Math.min(1, height / 430) : Math.min(width / 300, height / 340);
}

function areEquallyFar({ members, clients, isStacked, roundTrip }: Cast): boolean {
  const amongMembers = members.flatMap((one, i) => members.slice(i + 1).map((other) => roundTrip(one, other)));
  const toMembers = isStacked ? [] : clients.flatMap((client) => members.map((member) => roundTrip(client, member)));
  return areSame(amongMembers) && areSame(toMembers);
}

function areSame(timesUs: readonly number[]): boolean {
  const [least, most] = [Math.min(...timesUs), Math.max(...timesUs)];
  return timesUs.length === 0 || most - least < SAME_US || least > 0.75 * most;
}
