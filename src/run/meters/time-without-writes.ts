import { Quorum } from '../availability.js';
import { isWrite } from '../drills/request-log.js';
import { Sample } from '../sample.js';
import { kindOf } from '../unanswered.js';
import { type LateRequest, lateUsFor, MIN_OUTAGE_US, secondsOf, WriteOutages } from '../write-outages.js';
import type { Findings, MeasuredRun, Meter } from './meter.js';

/** A median up to this does not change which requests are late, so shorter durations are only counted, µs. */
const QUICK_US = MIN_OUTAGE_US / 3;
/** The kinds of the requests with which a synthetic workload writes. */
const WRITING = /(?:^|\/)(?:put|txn|delete)$/;

/** Measures `no_writes`. What is usual for a kind of request comes from the same run. */
class TimeWithoutWrites implements Meter {
  private readonly run: MeasuredRun;
  private readonly quorum: Quorum;
  private outages = new WriteOutages(0);
  private slow: (LateRequest & { readonly kind: string })[] = [];
  private electedUs: number[] = [];
  private durations = new Map<string, Sample>();
  private hasWrites = false;
  private hasFaults = false;

  constructor(run: MeasuredRun) {
    this.run = run;
    this.quorum = new Quorum(run.observations);
    run.observations.subscribe('roles', ({ kind, atUs }) => {
      if (kind === 'became-leader') this.electedUs.push(atUs);
    });
    run.observations.subscribe('faults', ({ kind, atUs }) => {
      if (kind !== 'fault-struck' || this.hasFaults) return;
      this.hasFaults = true;
      this.outages.faultInjected(atUs);
    });
    run.observations.subscribe('clients', (event) => {
      if (event.kind !== 'operation-ended') return;
      const { request, invokedUs, returnedUs, outcome } = event.operation;
      const [kind, tookUs, hasFailed] = [kindOf(request), returnedUs - invokedUs, outcome.kind === 'error'];
      if (hasFailed || tookUs >= MIN_OUTAGE_US) {
        const times = { sentUs: invokedUs, endedUs: returnedUs };
        this.slow.push({ kind, isWrite: isWrite(request), ...times, outcome: hasFailed ? 'failed' : 'succeeded' });
      }
      if (!hasFailed) this.durationsOf(kind).add(tookUs < QUICK_US ? 0 : Math.round(tookUs / 1000) * 1000);
      if (!isWrite(request)) return;
      this.hasWrites = true;
      if (!hasFailed) this.outages.writeSucceeded(returnedUs);
    });
  }

  start(): void {
    this.outages = new WriteOutages(this.run.cluster.simulator.nowUs);
    this.slow = [];
    this.electedUs = [];
    this.durations = new Map();
    this.hasWrites = false;
  }

  restart(): void {
    this.start();
  }

  /** Reports nothing if there are no writes. */
  report({ record, unanswered, late: waiting, outages }: Findings): void {
    const endUs = this.run.cluster.simulator.nowUs;
    const open = unanswered.filter(({ kind }) => kind.counter === 'unanswered');
    if (!this.hasWrites && !open.some(({ kind }) => WRITING.test(kind.name))) return;
    const lateUs = new Map([...this.durations].map(([kind, sample]) => [kind, lateUsFor(sample.quantile(0.5))]));
    const late: readonly LateRequest[] = [
      ...this.slow.filter(({ kind, outcome, sentUs, endedUs }) => {
        return outcome === 'failed' || endedUs - sentUs >= lateUs.get(kind)!;
      }),
      ...open.map(({ sinceUs }): LateRequest => ({ sentUs: sinceUs, endedUs: endUs, outcome: 'unanswered' })),
    ];
    for (const outage of this.outages.until(endUs, late, this.electedUs)) outages.push(outage);
    // An outage may be too young to count.
    const hasBegun = (): boolean =>
      this.quorum.working(this.run.cluster.members).length === 0 ||
      waiting.some(({ kind, sinceUs }) => WRITING.test(kind.name) && sinceUs >= this.outages.successUs);
    const isLowerBound = outages.at(-1)?.endUs === endUs || (this.hasFaults && hasBegun());
    record('no_writes', 's', secondsOf(outages), { isLowerBound });
  }

  private durationsOf(kind: string): Sample {
    let sample = this.durations.get(kind);
    if (sample === undefined) {
      sample = new Sample();
      this.durations.set(kind, sample);
    }
    return sample;
  }
}

/** How long no write succeeded although clients were waiting. */
export const timeWithoutWrites = (run: MeasuredRun): Meter => new TimeWithoutWrites(run);
