/*
 * Kubernetes' leader election through a Lease object, as the *components* (the controller manager and the scheduler) use it.
 * `apiserver.release` holds the behaviour that differs between Kubernetes versions.
 */

import { type OptionValues, type Process, type Stream, sleep } from '../../../engine/index.ts';
import type { ApiCallResult, ApiObject } from './api-call.ts';
import { ApiClient, type CallObserver } from './api-client.ts';
import type { Apiserver } from './apiserver.ts';
import type { ProcessCpu } from './process-cpu.ts';
import type { Lease } from './recording.ts';
import { keyOf } from './resource-keys.ts';

/** Leader election of the controller manager and the scheduler. Source: client-go and component-base's defaults. */
export const ELECTION_OPTIONS = {
  'leader-elect-lease-duration': {
    type: 'duration',
    min: '1s',
    default: '15s',
    help: 'how long a standby controller manager or scheduler waits for a renewal before it takes over',
  },
  'leader-elect-renew-deadline': {
    type: 'duration',
    min: '100ms',
    default: '10s',
    help: 'how long the active one tries to renew its lease before it exits',
  },
  'leader-elect-retry-period': {
    type: 'duration',
    min: '10ms',
    default: '2s',
    help: 'time between two attempts to renew or acquire the lease',
  },
} as const;

export type LeaderElectionConfig = OptionValues<typeof ELECTION_OPTIONS>;

/** A standby's pause between two tries is retry period * (1 + this * random(0, 1)). Source: leaderelection (JitterFactor). */
export const RETRY_JITTER_RATIO = 1.2;
/** Source: resourcelock/interface.go (NewFromKubeconfig). */
const MIN_CALL_TIMEOUT_US = 1_000_000;

interface LeaseState {
  /** Empty if the lease was given back. */
  readonly holder: string;
}

interface LeaderElectorParts extends Lease {
  /** The process that wants to hold the lease. Its name is unique among all processes that ever did. */
  readonly machine: ProcessCpu;
  readonly apiserver: () => Apiserver;
  readonly election: LeaderElectionConfig;
  readonly record: CallObserver;
  /** Whether it tries to give back a lease that it could not renew. */
  readonly releases?: boolean;
}

/**
 * One process's part in the election of a leader among the processes of a component.
 *
 * It trusts only its own clock: a lease has expired when it has not changed for its duration. Source: client-go/tools/leaderelection.
 */
export class LeaderElector {
  private readonly parts: LeaderElectorParts;
  private readonly leaseUs: number;
  private readonly renewDeadlineUs: number;
  private readonly retryUs: number;
  /** Renewals have a client of their own, so nothing else delays them. */
  private client: ApiClient;
  /** Draws the pauses between two tries to get the lease. */
  private readonly jitter: Stream;
  /** The version of the lease that was seen last, and when it was first seen. */
  private observed = { revision: 0, holder: 'unknown', atUs: 0 };

  constructor(parts: LeaderElectorParts) {
    const { machine, election } = parts;
    // The lease records whole seconds. Source: LeaderElectionRecord.LeaseDurationSeconds.
    this.leaseUs = Math.floor(election.leaderElectLeaseDurationUs / 1e6) * 1e6;
    this.renewDeadlineUs = election.leaderElectRenewDeadlineUs;
    this.retryUs = election.leaderElectRetryPeriodUs;
    this.parts = parts;
    this.client = this.newClient('standby');
    this.jitter = machine.simulator.streams.stream(`workload/kubernetes/${machine.name}/election`);
  }

  /** Assumes that this process has held the lease since before the run, though the stored lease names no holder. */
  assumeLeadership(): void {
    const { machine, apiserver, name } = this.parts;
    const revision = apiserver().cache('leases').get(keyOf('leases', name))?.modRevision ?? 0;
    this.observed = { revision, holder: machine.name, atUs: machine.simulator.nowUs };
  }

  /** Ends when this process holds the lease. */
  *acquire(): Process {
    const { simulator } = this.client;
    while (!(yield* this.acquireOrRenew(Number.POSITIVE_INFINITY))) {
      yield* sleep(simulator, Math.round(this.retryUs * (1 + RETRY_JITTER_RATIO * this.jitter.uniform())));
    }
  }

  /** Renews the lease once per retry period, and ends when this has not succeeded by the renew deadline. */
  *hold(): Process {
    const { simulator } = this.client;
    this.client = this.newClient('lease-holder');
    while (yield* this.renew()) yield* sleep(simulator, this.retryUs);
  }

  /** Tries to clear the lease's holder before the process exits, if `releases` is set, so that a successor need not wait. */
  *release(): Process {
    if (!this.parts.releases) return;
    const { client } = this;
    const { machine, name, sizeBytes } = this.parts;
    const { callTimeoutUs } = this;
    const current = yield* client.call((call) => call.get('leases', name), callTimeoutUs);
    if (current.kind !== 'ok' || this.observed.holder !== machine.name) return;
    const change = { seen: current.object.modRevision, change: () => ({ holder: '' }), sizeOf: () => sizeBytes };
    yield* client.call((call) => call.update<LeaseState>('leases', name, change), callTimeoutUs);
  }

  private get callTimeoutUs(): number {
    return Math.max(
      MIN_CALL_TIMEOUT_US,
      Math.round(this.client.apiserver.release.leaseCallRatio * this.renewDeadlineUs),
    );
  }

  private newClient(caller: 'standby' | 'lease-holder'): ApiClient {
    const { machine, apiserver, record } = this.parts;
    return new ApiClient({ simulator: machine.simulator, caller, record, machine, apiserver });
  }

  /** Tries to renew at each tick of the retry period. Source: LeaderElector.renew. @returns false at the renew deadline */
  private *renew(): Process<boolean> {
    const { simulator } = this.client;
    const deadlineUs = simulator.nowUs + this.renewDeadlineUs;
    let firstTickUs: number | undefined;
    for (;;) {
      const triedUs = simulator.nowUs;
      if (yield* this.acquireOrRenew(deadlineUs)) return true;
      const sinceUs = this.client.apiserver.release.ticksDuringRenewals ? triedUs : simulator.nowUs;
      firstTickUs ??= sinceUs;
      const nextUs = sinceUs + this.retryUs - ((sinceUs - firstTickUs) % this.retryUs);
      yield* sleep(simulator, Math.max(Math.min(nextUs, deadlineUs) - simulator.nowUs, 0));
      if (simulator.nowUs >= deadlineUs) return false;
    }
  }

  private *acquireOrRenew(deadlineUs: number): Process<boolean> {
    const { client } = this;
    const { simulator } = client;
    const { machine, name, sizeBytes } = this.parts;
    const identity = machine.name;
    // Each call has a timeout, even while the process only waits for the lease.
    const timeoutUs = (): number => Math.min(deadlineUs - simulator.nowUs, this.callTimeoutUs);
    const state: LeaseState = { holder: identity };
    const write = (seen: number): Process<ApiCallResult> => {
      const change = { seen, change: () => state, sizeOf: () => sizeBytes };
      return client.call((call) => call.update<LeaseState>('leases', name, change), timeoutUs());
    };

    // Fast path of newer releases: the holder renews without reading the lease first.
    const known = this.observed;
    const holdsLease = known.holder === identity && simulator.nowUs - known.atUs < this.leaseUs;
    if (client.apiserver.release.renewsWithoutGet && holdsLease && known.revision > 0) {
      if (this.observeWrite(yield* write(known.revision))) return true;
    }

    // Read the lease, and create it if it is missing. Otherwise write it, unless another process holds it and it has not
    // expired.
    const current = yield* client.call((call) => call.get('leases', name), timeoutUs());
    if (current.kind === 'not-found') {
      return this.observeWrite(
        yield* client.call((call) => call.create('leases', { name, state, sizeBytes }), timeoutUs()),
      );
    }
    if (current.kind !== 'ok') return false;
    const { modRevision } = current.object;
    if (modRevision !== this.observed.revision) {
      const holder = (current.object.value as Partial<ApiObject<LeaseState>>).state?.holder ?? this.observed.holder;
      this.observed = { revision: modRevision, holder, atUs: simulator.nowUs };
    }
    const { holder, atUs } = this.observed;
    if (holder !== identity && holder !== '' && simulator.nowUs - atUs < this.leaseUs) return false;
    return this.observeWrite(yield* write(modRevision));
  }

  /** Records this process as the holder if its write of the lease succeeded. @returns whether it did */
  private observeWrite(result: ApiCallResult): boolean {
    if (result.kind !== 'ok') return false;
    const { name: holder, simulator } = this.parts.machine;
    this.observed = { revision: result.object.modRevision, holder, atUs: simulator.nowUs };
    return true;
  }
}
