/*
 * Measures the latency that the *harness* adds to requests to real etcd, so that a comparison with the simulation can allow for
 * it. The harness is the Node client and the user-space *packet switch* that emulates the network. For one request:
 *
 *     overhead = calls * clientMs + hops * hopMs + bytes * (clientMsPerByte + copies * hopMsPerByte) + exchanges * tracerMs
 *
 * Every request is one *call*, except a lease's renewal, which is only a message on an open stream. A *hop* is one message through the
 * switch that the request waits for, and a *copy* is one pass of its payload through the switch.
 * An *exchange* is a message and its reply at a member to which strace is attached for a fault of its disk (disk.ts).
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@grpc/grpc-js';
import { SIMULATED_CALL_MS } from '../../../analysis/verify/allowance.ts';
import { operationOf } from '../../../analysis/verify/observed.ts';
import { median } from '../../../run/statistics/statistics.ts';
import { nowUs } from './clock.ts';
import type { RealCluster } from './etcd-cluster.ts';
import { openConnection, send } from './etcd-grpc.ts';
import type { RealRequest } from './workload.ts';

export interface Overhead {
  /** The overhead of a small call that a member answers at once. */
  readonly overheadMs: number;
  /** The median overhead by operation, such as `put`, with all its messages and bytes. */
  readonly overheadsMs: Readonly<Record<string, number>>;
}

/** Enough for V8 to compile the code of the client and the switch, which would otherwise slow down the first requests. */
const WARM_UP_CALLS = 150;
const LARGE = { bytes: 32_000, calls: 15, pauseMs: 5 } as const;
const TRACER_CALLS = 40;
/** The time between two small calls while the workload runs. */
const SMALL_CALL_INTERVAL_MS = 100;

/** Connections to the initial members, either through the switch or around it, and the latencies of small and large calls on them, ms. */
interface Route {
  readonly connections: readonly Client[];
  readonly small: number[];
  readonly large: number[];
}

/**
 * Measures the harness with status calls that no delay or fault touches, small ones and padded ones. Half of them pass the packet switch,
 * so the difference is the switch's cost. The client's cost is how much longer the other half take than in the simulator.
 */
export class OverheadMeter {
  private readonly cluster: RealCluster;
  private readonly routes: readonly [bypass: Route, switched: Route];
  /** How much longer a member takes for a small call while strace is attached. */
  private tracerMs = 0;

  private constructor(cluster: RealCluster) {
    const places = cluster.founders.map(({ name }) => cluster.parts.network.placeOf(name));
    const route = (address: 'bypassAddress' | 'directAddress'): Route => ({
      connections: places.map((place) => openConnection(place[address])),
      small: [],
      large: [],
    });
    this.cluster = cluster;
    this.routes = [route('bypassAddress'), route('directAddress')];
  }

  /** Large calls would disturb the workload, so they are measured before it begins. */
  static async start(cluster: RealCluster, { isTraced = false } = {}): Promise<OverheadMeter> {
    const meter = new OverheadMeter(cluster);
    for (let turn = 0; turn < 2 * WARM_UP_CALLS; turn++) await meter.call(turn, turn < 20 ? LARGE.bytes : 0);
    for (let turn = 0; turn < 2 * LARGE.calls; turn++) {
      await sleep(LARGE.pauseMs);
      meter.routes[turn % 2]!.large.push(...(await meter.call(turn, LARGE.bytes)));
    }
    if (isTraced) await meter.measureTracer();
    let turn = 0;
    setInterval(
      async () => meter.routes[++turn % 2]!.small.push(...(await meter.call(turn, 0))),
      SMALL_CALL_INTERVAL_MS,
    );
    return meter;
  }

  /** @param startUs the clock time from which the requests' times count */
  overheadOf(requests: readonly RealRequest[], startUs: number): Overhead {
    const [bypass, switched] = this.routes;
    const clientMs = medianExcess(bypass.small, [SIMULATED_CALL_MS]);
    const hopMs = medianExcess(switched.small, bypass.small) / 2;
    const clientMsPerByte = medianExcess(bypass.large, bypass.small) / LARGE.bytes;
    const hopMsPerByte = Math.max(0, medianExcess(switched.large, bypass.large) - 2 * hopMs) / LARGE.bytes;
    const overheadMsOf = (request: RealRequest): number => {
      const { calls, hops, copies, exchanges } = pathOf(request, this.cluster, startUs);
      const payloadMs = request.bytes * (clientMsPerByte + copies * hopMsPerByte);
      return calls * clientMs + hops * hopMs + payloadMs + exchanges * this.tracerMs;
    };
    const succeeded = requests.filter(({ endedUs, error }) => endedUs !== undefined && error === undefined);
    const operations = [...Map.groupBy(succeeded, ({ kind }) => operationOf(kind))];
    return {
      overheadMs: clientMs + 2 * hopMs,
      overheadsMs: Object.fromEntries(operations.map(([name, own]) => [name, median(own.map(overheadMsOf))])),
    };
  }

  private async measureTracer(): Promise<void> {
    const callFirstMember = async (): Promise<readonly number[]> => {
      const latencies: number[] = [];
      for (let i = 0; i < TRACER_CALLS; i++) latencies.push(...(await this.call(0, 0)));
      return latencies;
    };
    const untraced = await callFirstMember();
    this.tracerMs = medianExcess(await this.cluster.founders[0]!.disk.whileTraced(callFirstMember), untraced);
  }

  /** Makes one status call. Even turns bypass the switch. @returns a list with its latency in ms, which is empty if it failed */
  private call(turn: number, bytes: number): Promise<readonly number[]> {
    const { connections } = this.routes[turn % 2]!;
    const connection = connections[Math.floor(turn / 2) % connections.length]!;
    const call = { method: 'Status', message: { padding: ' '.repeat(bytes) }, timeoutUs: 1e6 } as const;
    const sentUs = nowUs();
    return new Promise((done) => {
      send(connection, call, (reply) => done('kind' in reply ? [] : [(nowUs() - sentUs) / 1000]));
    });
  }
}

/** What a request waits for, one after another, and the copies of its payload. */
interface RequestPath {
  readonly calls: number;
  readonly hops: number;
  readonly copies: number;
  readonly exchanges: number;
}

export function pathOf(
  { kind, isWrite, member, sentUs }: RealRequest,
  cluster: RealCluster,
  startUs: number,
): RequestPath {
  const { members, founders, roles } = cluster;
  const atUs = startUs + sentUs;
  const traced = (name: string | undefined): number =>
    Number(members.some((each) => each.name === name && each.disk.wasTracedAt(atUs)));
  const isRenewal = kind === 'lease-keep-alive';
  const calls = isRenewal ? 0 : 1;
  if (founders.length === 1 || kind.startsWith('serializable'))
    return { calls, hops: 2, copies: 1, exchanges: traced(member) };

  // Behind an API server the member is not known, and most are followers.
  const leader = roles.findLast((each) => each.role === 'leader' && each.atUs <= atUs)?.member;
  const forwards = leader === member ? 0 : 1;
  const needsQuorum = !isRenewal;
  // The leader serves the request and asks each peer. A follower that forwards it serves the client, and talks to the leader.
  const atLeader = 1 + (needsQuorum ? founders.length - 1 : 0);
  const atFollower = forwards * (needsQuorum ? 3 : 2);
  return {
    calls,
    // Two hops for the client, two for the quorum, and two if a follower forwards the request.
    hops: (needsQuorum ? 4 : 2) + 2 * forwards,
    copies: isWrite ? founders.length + forwards : 1,
    exchanges: atLeader * traced(leader) + atFollower * traced(member),
  };
}

function medianExcess(of: readonly number[], than: readonly number[]): number {
  return of.length === 0 || than.length === 0 ? 0 : Math.max(0, median(of) - median(than));
}
