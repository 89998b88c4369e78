import { greatest, maxIndex, sum } from 'd3-array';
import type { RequestEvent } from '../../model/api/index.js';
import type { Member } from '../../model/etcd/index.js';
import { disablesMember, type FaultEffect } from '../../model/faults/index.js';
import type { Observations } from '../../model/observations.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import type { Cluster } from '../cluster.js';
import { isWrite } from '../drills/request-log.js';
import { MIN_OUTAGE_US, type Span } from './write-outages.js';

/** Knows which members take part in the quorum. Subscribe before the run begins. */
export class Quorum {
  /** Names of members, once for each active fault that disables them. */
  private readonly disabled: string[] = [];

  constructor(observations: Observations) {
    observations.subscribe('faults', (event) => {
      if ((event.kind !== 'fault-struck' && event.kind !== 'fault-ended') || !disablesMember(event.effect)) return;
      // A member that shuts down gracefully takes part until its process ends.
      if (event.effect === 'down') return;
      if (event.kind === 'fault-struck') this.disabled.push(event.member);
      else this.disabled.splice(this.disabled.indexOf(event.member), 1);
    });
  }

  isDisabled(member: string): boolean {
    return this.disabled.includes(member);
  }

  /** Whether no leader can commit. A variant may do with less than a majority, so with one, any leader counts. */
  isLost({
    scenario,
    cluster: { members },
  }: {
    readonly scenario: ResolvedScenario;
    readonly cluster: Cluster;
  }): boolean {
    if (scenario.cluster.variant === undefined) return this.working(members).length === 0;
    return !members.some(({ role, name }) => role === 'leader' && !this.isDisabled(name));
  }

  /** The leader that a majority follows, and then its followers; empty if there is none. */
  working(members: readonly Member[]): readonly Member[] {
    const present = members.filter(({ up, name }) => up && !this.isDisabled(name));
    const leader = greatest(
      present.filter(({ role }) => role === 'leader'),
      ({ term }) => term,
    );
    if (leader === undefined) return [];
    const followers = present.filter((each) => each !== leader && each.leader === leader.name);
    const votes = [leader, ...followers].filter(({ id }) => leader.voters.includes(id));
    return 2 * votes.length > leader.voters.length ? [leader, ...followers] : [];
  }
}

/** A write outage that was mostly caused by a waiting client, while the cluster was available. */
export interface StuckClient {
  /** The part in which the cluster itself could not take writes. */
  readonly clusterUs: number;
  /** The request that waited longest; undefined if all failed at once. */
  readonly request?: StuckRequest;
}

export interface StuckRequest {
  /** Where it waited longest; undefined if that was for a connection. */
  readonly member: string | undefined;
  /** What a fault had done to that member. */
  readonly effect: FaultEffect | undefined;
  /** Whether it was a write that waited at a follower while the leader was replaced. */
  readonly wasForwarded: boolean;
  readonly waitedUs: number;
  /** Undefined if it succeeded, or never ended. */
  readonly error: string | undefined;
}

interface Wait {
  readonly isWrite: boolean;
  readonly fromUs: number;
  endUs: number;
  /** Its attempts; the first is the wait for a connection. */
  readonly stays: { readonly atUs: number; readonly member: string | undefined }[];
  error: string | undefined;
}

const SAMPLE_US = 50_000;
/** A client was stuck if it waited this much longer than the cluster was out. */
const STUCK_THRESHOLD = { us: 1_000_000, times: 1.5 };

/** Tells an outage of the cluster from clients that wait, by sampling the members' state from the first fault on. */
export class Availability {
  /** The number of events that the sampling itself has scheduled. */
  samples = 0;
  private readonly cluster: () => Cluster;
  private readonly quorum: Quorum;
  private readonly outages: { fromUs: number; endUs: number }[] = [];
  private readonly open = new Map<number, Wait>();
  private readonly longWaits: Wait[] = [];
  private readonly injections: { atUs: number; member: string; effect: FaultEffect }[] = [];
  private readonly electedUs: number[] = [];
  private appliedIndex = 0;
  private isFull = false;

  constructor(observations: Observations, cluster: () => Cluster) {
    this.cluster = cluster;
    this.quorum = new Quorum(observations);
    observations.subscribe('requests', this.onRequest);
    observations.subscribe('roles', ({ kind, atUs }) => {
      if (kind === 'became-leader') this.electedUs.push(atUs);
      if (kind === 'database-full') this.isFull = true;
    });
    observations.subscribe('faults', (event) => {
      if (event.kind === 'fault-struck' && this.injections.push(event) === 1) this.sampleLater();
    });
  }

  /** @returns undefined unless the cluster's own outage was much shorter than this time without writes */
  stuckIn(span: Span): StuckClient | undefined {
    const overlapUs = ({ fromUs, endUs }: Span): number =>
      Math.max(0, Math.min(endUs, span.endUs) - Math.max(fromUs, span.fromUs));
    const lengthUs = overlapUs(span);
    // A sample may merely have caught a write in flight.
    const outages = this.outages.filter(({ fromUs, endUs }) => endUs - fromUs >= MIN_OUTAGE_US);
    // Nothing is known of the time before the first fault.
    const clusterUs = sum([{ fromUs: 0, endUs: this.injections[0]?.atUs ?? span.endUs }, ...outages], overlapUs);
    if (lengthUs < Math.max(clusterUs + STUCK_THRESHOLD.us, STUCK_THRESHOLD.times * clusterUs)) return undefined;
    const wait = greatest([...this.longWaits, ...this.open.values()], overlapUs);
    if (wait === undefined || overlapUs(wait) < MIN_OUTAGE_US) return { clusterUs };
    const { stays, fromUs, error } = wait;
    const endUs = Math.min(wait.endUs, span.endUs);
    const lengths = stays.map(({ atUs }, i) => Math.min(stays[i + 1]?.atUs ?? endUs, endUs) - atUs);
    const { member } = stays[maxIndex(lengths)]!;
    const effect = this.injections.findLast(
      (injection) => injection.member === member && injection.atUs <= endUs,
    )?.effect;
    const wasForwarded = wait.isWrite && this.electedUs.some((atUs) => atUs > fromUs && atUs < endUs);
    return { clusterUs, request: { member, effect, wasForwarded, waitedUs: endUs - fromUs, error } };
  }

  private sampleLater(): void {
    this.cluster().simulator.schedule(SAMPLE_US, this.sample, undefined);
  }

  /** The cluster takes writes if it has a working leader, and applies entries or has none left to apply. */
  private readonly sample = (): void => {
    this.samples++;
    this.sampleLater();
    const { members, simulator } = this.cluster();
    const working = this.quorum.working(members);
    const before = this.appliedIndex;
    this.appliedIndex = Math.max(0, ...working.map(({ appliedIndex }) => appliedIndex));
    const [leader] = working;
    if (leader && !this.isFull && (this.appliedIndex > before || this.appliedIndex >= leader.lastEntry.index)) return;
    const [last, fromUs] = [this.outages.at(-1), simulator.nowUs - SAMPLE_US];
    if (last?.endUs === fromUs) last.endUs = simulator.nowUs;
    else this.outages.push({ fromUs, endUs: simulator.nowUs });
  };

  private readonly onRequest = (event: RequestEvent): void => {
    const { id, atUs } = event;
    if (event.kind === 'request-issued') {
      if (event.request.kind === 'status') return;
      const wait = {
        fromUs: atUs,
        endUs: Number.POSITIVE_INFINITY,
        stays: [{ atUs, member: undefined }],
        error: undefined,
      };
      this.open.set(id, { isWrite: isWrite(event.request), ...wait });
    }
    const wait = event.kind === 'request-sent' || event.kind === 'request-ended' ? this.open.get(id) : undefined;
    if (wait === undefined) return;
    if (event.kind === 'request-sent') wait.stays.push({ atUs, member: event.to });
    if (event.kind !== 'request-ended') return;
    this.open.delete(id);
    wait.endUs = atUs;
    if (event.outcome.kind === 'error') wait.error = event.outcome.text;
    if (atUs - wait.fromUs >= MIN_OUTAGE_US) this.longWaits.push(wait);
  };
}
