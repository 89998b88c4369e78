import type { ResolvedScenario } from '../../scenario/config.js';
import { roundTripUs } from '../../scenario/resolve-network.js';
import { evenLayout } from './even-layout.js';
import type { Cast, Layout, Size } from './layout.js';
import { zoneLayout } from './zone-layout.js';

const NARROW = 480;
/** Round trips count as equal if they differ by less than this, or by less than a quarter. */
const SAME_US = 1000;

/** Places members and apiservers: evenly if all are equally far apart, otherwise by their round trips. */
export function arrange({ cluster, network }: ResolvedScenario, size: Size, { hasClients = true } = {}): Layout {
  const hosts = network.hosts.map(({ name }) => name);
  const members = hosts.slice(0, cluster.members.length);
  const isStacked = cluster.topology === 'stacked';
  const apiservers = isStacked ? members.slice(0, cluster.apiservers) : hosts.slice(members.length);
  const zones = new Map(network.hosts.map(({ name, zone }) => [name, zone]));
  const cast: Cast = {
    members,
    clients: hasClients ? apiservers : [],
    isStacked,
    roundTrip: (one, other) => roundTripUs(network, one, other),
    zoneOf: (host) => zones.get(host),
    size,
    isNarrow: size.width < NARROW,
  };
  return areEquallyFar(cast) ? evenLayout(cast) : zoneLayout(cast);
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
