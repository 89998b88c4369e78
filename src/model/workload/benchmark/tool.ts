import { type OptionValues, type Process, type Stream, sleep, spawn, wait } from '../../../engine/index.ts';
import type { Outcome, Request } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import { LatencyRecord, type RequestName } from '../latency-record.ts';
import { dialAll, ERROR_PAUSE_US } from '../load.ts';
import { RateLimitClock } from '../rate-limit.ts';
import type { WorkloadEnv } from '../workload.ts';
import type { COMMON_FLAGS } from './flags.ts';
import { ToolReport } from './tool-report.ts';

/** What all benchmark workloads declare about the scenario's client settings. */
export const TOOL_TRAITS = { ignoresBalancer: true, ignoresRequestTimeout: true, usesOneClientHost: () => true };

/** One request of a benchmark, and which report it belongs to. */
export interface ToolRequest {
  readonly name: RequestName;
  readonly request: Request;
  readonly part?: string;
}

/** The requests that one benchmark command sends. */
interface Load {
  readonly total: number;
  /** Requests per second; 0 = no limit. */
  readonly rate: number;
  /** The names of the tool's reports, such as `reads` and `writes`, if it prints several. */
  readonly parts?: readonly string[];
  /** Builds a request, given its sequence number and the index of its caller, both from 0. */
  readonly next: (number: number, caller: number) => ToolRequest;
}

/**
 * etcd's `benchmark`: a program with connections to one member each, and callers that share them.
 *
 * Source: etcd tools/benchmark/cmd (util.go, put.go, range.go), 3.5.
 */
export class BenchmarkTool {
  /** The connection of each caller. A caller (one of `--clients`) has one request in flight at a time. */
  readonly callers: readonly EtcdClient[];
  /** Random numbers for choosing keys and operations. */
  readonly draws: Stream;
  private readonly env: WorkloadEnv;
  private readonly record: LatencyRecord;
  /** The members to connect to. */
  private readonly endpoints: readonly string[];
  private connections = 0;
  private hasAborted = false;

  constructor(env: WorkloadEnv, flags: OptionValues<typeof COMMON_FLAGS>) {
    this.env = env;
    // The real tool finds the leader once, before its clock starts (`mustCreateConn`), and keeps that address if the leader changes.
    const { endpoints = env.programs[0].endpoints, targetLeader } = flags;
    this.endpoints = targetLeader ? [env.currentLeader?.() ?? 'leader'] : endpoints;
    this.draws = env.simulator.streams.stream('workload/benchmark/requests');
    this.record = new LatencyRecord(env);
    env.atEnd(() => env.report('benchmark_aborted', 'count', Number(this.hasAborted)));
    const connections = Array.from({ length: flags.conns }, () => this.connect());
    this.callers = Array.from({ length: flags.clients }, (_, i) => connections[i % connections.length]!);
  }

  /** Opens a connection to the next member in turn. */
  connect(): EtcdClient {
    const number = this.connections++;
    const to = this.endpoints[number % this.endpoints.length]!;
    return this.env.programs[0].newClient(`benchmark/${number + 1}`, { name: 'fixed', options: { to } });
  }

  /** Connects, sends all requests, and reports. */
  run({ total, rate, parts, next }: Load): void {
    const { env, callers } = this;
    const { simulator } = env;
    dialAll([...new Set(callers)], () => {
      const limit = rate > 0 ? new RateLimitClock({ intervalUs: 1e6 / rate, burst: 1 }) : undefined;
      const reports = new Map((parts ?? [undefined]).map((part) => [part, new ToolReport(env, part)]));
      let started = 0;
      let activeCallers = callers.length;
      const work = function* (this: BenchmarkTool, caller: number): Process {
        while (started < total) {
          const { name, request, part } = next(started++, caller);
          if (limit !== undefined) yield* this.sleepUntil(limit.take(simulator.nowUs));
          const startUs = simulator.nowUs;
          const { kind } = yield* this.call(callers[caller]!, name, request);
          reports.get(part)!.add(startUs, kind !== 'error');
          if (kind === 'error') yield* sleep(simulator, ERROR_PAUSE_US);
        }
      };
      callers.forEach((_, caller) => {
        spawn(work.call(this, caller), () => {
          if (--activeCallers > 0) return;
          for (const report of reports.values()) report.finish();
          this.finish();
        });
      });
    });
  }

  /** Ends the measurement and the workload. */
  finish(): void {
    this.record.stop();
    this.env.done();
  }

  /** Ends the tool without a report, as some of its commands do after an error. @param failed the request, such as `a write` */
  abort(failed: string): void {
    this.hasAborted = true;
    this.env.note(`the benchmark aborts, because ${failed} failed`);
    this.finish();
  }

  *sleepUntil(atUs: number): Process {
    const { simulator } = this.env;
    const delayUs = Math.round(atUs) - simulator.nowUs;
    if (delayUs > 0) yield* sleep(simulator, delayUs);
  }

  /** Sends a request without a deadline, as the tool does, and records its latency. */
  call(client: EtcdClient, name: RequestName, request: Request): Process<Outcome> {
    return wait<Outcome>((done) => this.record.send(client, { name, request }, { done, timeoutUs: 0 }));
  }
}

/** A key of the tool: the number, padded with zeros to `sizeBytes`. */
export function toolKey(number: number, sizeBytes: number): string {
  return String(number).padStart(sizeBytes, '0');
}
