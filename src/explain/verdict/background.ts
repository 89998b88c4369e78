import { groupBy } from '../../engine/index.js';
import { median } from '../../run/sweep/statistics.js';
import { sentences } from '../../words/list.js';
import { valueAt } from '../recording/lookup.js';
import type { Harm } from '../why/harm.js';
import * as say from '../words/cause-words.js';
import type { Facts } from './facts.js';

/** Something that took long. */
interface Stall {
  readonly fromUs: number;
  readonly toUs: number;
  readonly member: number;
}

/** No healthy disk or network takes this long, µs. */
const STALL_US = 100_000;
/** What brought a leader down may be over before the request is sent that is lost on its way there, µs. */
const BEFORE_US = 2_000_000;
/** So many requests are looked at. */
const SAMPLES = 60;

/** What clients suffered from where no fault of the scenario did it: disks, distances, the network or a processor. Empty if unknown. */
export function backgroundCause(facts: Facts, harms: readonly Harm[] = facts.harms): string {
  const step = Math.ceil(harms.length / SAMPLES);
  const some = harms.filter((_, i) => i % step === 0);
  const changes = say.leaderChanged(facts.elections.length);
  const disks = disksText(facts, some);
  if (disks !== undefined) return sentences(disks, changes);
  const cause = processorText(facts, some) ?? networkText(facts, some);
  return distanceText(facts) ?? sentences(cause, changes);
}

/** The stalls that most of the requests met; none if most met none. */
function metByMost(stalls: readonly Stall[], harms: readonly Harm[]): readonly Stall[] {
  const met = harms.map(({ fromUs, toUs, lostUs }) =>
    stalls.filter((each) => each.fromUs < toUs && each.toUs > fromUs - BEFORE_US && lengthOf(each) > lostUs / 20),
  );
  return met.filter((own) => own.length > 0).length > harms.length / 2 ? [...new Set(met.flat())] : [];
}

function lengthOf({ fromUs, toUs }: Stall): number {
  return toUs - fromUs;
}

function longestOf(stalls: readonly Stall[]): number {
  return stalls.reduce((most, each) => Math.max(most, lengthOf(each)), 0);
}

function disksText({ recording }: Facts, harms: readonly Harm[]): string | undefined {
  const { begunUs, endedUs, member, isBackend } = recording.disks;
  const writes = [...begunUs.keys()].filter((row) => isBackend[row] === 0 && begunUs[row]! >= recording.startUs);
  const stalls = writes
    .filter((row) => endedUs[row]! - begunUs[row]! > STALL_US)
    .map((row) => ({ fromUs: begunUs[row]!, toUs: endedUs[row]!, member: member[row]! }));
  const met = metByMost(stalls, harms);
  if (met.length === 0) return undefined;
  const slow = [...groupBy(met, (each) => each.member)].filter(([, own]) => own.length >= met.length / 10);
  const names = recording.members.filter((_, place) => slow.some(([each]) => each === place));
  return say.slowDisks(names, longestOf(met), stalls.length > writes.length / 2);
}

/** The members are too far apart to keep a leader. */
function distanceText({ recording, settings, elections }: Facts): string | undefined {
  const { sentUs, arrivedUs } = recording.messages.columns;
  const times = arrivedUs.map((atUs, row) => atUs - sentUs[row]!).filter((us) => us > 0);
  const patienceUs = settings.cluster.members[0]!.raft.electionTimeoutUs;
  // Even the quick ones take long. Otherwise the network loses packets, or is full.
  const quickUs = times.sort()[Math.floor(times.length / 20)];
  if (quickUs === undefined || quickUs < patienceUs / 4) return undefined;
  return say.tooFarApart(elections.length, median(times), patienceUs);
}

function networkText({ recording }: Facts, harms: readonly Harm[]): string | undefined {
  const { sentUs, arrivedUs, from } = recording.messages.columns;
  const times = arrivedUs.map((atUs, row) => atUs - sentUs[row]!);
  const sorted = times.filter((us) => us > 0).sort();
  const quickUs = sorted[Math.floor(sorted.length / 20)] ?? 0;
  const stalls = [...times.keys()]
    .filter((row) => times[row]! > Math.max(STALL_US, 3 * quickUs))
    .map((row) => ({ fromUs: sentUs[row]!, toUs: arrivedUs[row]!, member: from[row]! }));
  const met = metByMost(stalls, harms);
  return met.length === 0 ? undefined : say.slowMessages(longestOf(met), quickUs);
}

function processorText({ recording, settings }: Facts, harms: readonly Harm[]): string | undefined {
  const full = settings.cluster.members.find(({ cores }, place) => {
    const { cpu } = recording.states[place]!;
    const met = harms.filter(({ fromUs, toUs }) => valueAt(cpu, (fromUs + toUs) / 2) > 0.85 * cores);
    return met.length > harms.length / 2;
  });
  return full && say.busyProcessor(full.name);
}
