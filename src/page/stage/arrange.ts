/*
 * Chooses the layout of the *stage*, the page's drawing of the cluster. A *roomy* layout has large members with their
 * terms and logs; if those would overlap, the layout is computed again with small members.
 */
import type { ResolvedScenario } from '../../scenario/config.ts';
import { roundTripUs } from '../../scenario/resolve-network.ts';
import { isCrowded } from './crowding.ts';
import { evenLayout } from './even-layout.ts';
import type { Layout, LayoutInput, Size, StageLook } from './layout.ts';
import { zoneLayout } from './zone-layout.ts';

/** A narrower stage gets the layout for phones. */
const NARROW_PX = 480;
/** Round trips count as equal if they differ by less than this, or by less than a quarter. */
const SAME_US = 1000;

/** Places members and apiservers: on a ring if all round trips are equal, otherwise by zones and round trips. */
export function arrange({ cluster, network }: ResolvedScenario, size: Size, look: StageLook = {}): Layout {
  const hosts = network.hosts.map(({ name }) => name);
  const members = hosts.slice(0, cluster.members.length);
  const isStacked = cluster.topology === 'stacked';
  const apiservers = isStacked ? members.slice(0, cluster.apiservers) : hosts.slice(members.length);
  const zones = new Map(network.hosts.map(({ name, zone }) => [name, zone]));
  const input: LayoutInput = {
    members,
    clients: look.isBare || look.lacksClients ? [] : apiservers,
    isStacked,
    roundTrip: (one, other) => roundTripUs(network, one, other),
    zoneOf: (host) => zones.get(host),
    zones: look.zones ?? [],
    zoneRoundTrip: (one, other) => 2 * (network.config.zoneLatencyUs[one]?.[other] ?? 0),
    size,
    isNarrow: size.width < NARROW_PX,
    isRoomy: members.length <= (size.width < NARROW_PX ? 5 : 7),
  };
  const layoutOf = input.zones.length === 0 && haveEqualRtts(input) ? evenLayout : zoneLayout;
  const layout = layoutOf(input);
  return layout.isRoomy && !look.staysLarge && isCrowded(layout) ? layoutOf({ ...input, isRoomy: false }) : layout;
}

/** The largest scale factor at which the stage still has the size that its cluster needs within a box. */
export function zoomFor({ cluster, network }: ResolvedScenario, { width, height }: Size): number {
  const count = cluster.members.length;
  const needsRoom = cluster.topology === 'stacked' || network.hosts.some(({ zone }) => zone !== undefined);
  const min =
    count > 5
      ? { width: 720, height: 400 }
      : count > 3 || needsRoom
        ? { width: 640, height: 320 }
        : { width: 540, height: 260 };
  const zoom = Math.min(width / min.width, height / min.height);
  // An upright phone has the narrow layout, with minimum sizes of its own.
  if (width >= NARROW_PX) return zoom;
  return count > 3 || needsRoom ? Math.min(1, height / 430) : Math.min(width / 300, height / 340);
}

function haveEqualRtts({ members, clients, isStacked, roundTrip }: LayoutInput): boolean {
  const amongMembers = members.flatMap((one, i) => members.slice(i + 1).map((other) => roundTrip(one, other)));
  const toMembers = isStacked ? [] : clients.flatMap((client) => members.map((member) => roundTrip(client, member)));
  return areSame(amongMembers) && areSame(toMembers);
}

function areSame(timesUs: readonly number[]): boolean {
  const [min, max] = [Math.min(...timesUs), Math.max(...timesUs)];
  return timesUs.length === 0 || max - min < SAME_US || min > 0.75 * max;
}
