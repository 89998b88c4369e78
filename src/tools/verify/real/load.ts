/*
 * Runs one of the simulator's workloads against real etcd, and records every request in a *history*.
 *
 * The workload's code is unchanged: it gets a simulator that follows the wall clock, and clients that call real members. Real
 * callbacks enter that simulator through `resume`. The clients use grpc-js, or clientv3 in a Go child process (the *driver*). A
 * *program* is one client process of the scenario, such as an API server. The *prefill* is the database's initial content.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Reported } from '../../../analysis/verify/observed.ts';
import type { RecordedOperation } from '../../../checking/history/index.ts';
import type { Outcome, Request } from '../../../model/api/index.ts';
import type { ClientConfig } from '../../../model/client/config.ts';
import type { ClientProgram, EtcdClient } from '../../../model/client/index.ts';
import { SET_UP_LIMIT_US } from '../../../model/client/set-up-watch.ts';
import { keysToAdd } from '../../../model/etcd/database/initial-state.ts';
import { groupsOf } from '../../../model/etcd/database/prefill.ts';
import type { ExistingKeys } from '../../../model/workload/existing-keys.ts';
import type { WorkloadEnv } from '../../../model/workload/workload.ts';
import { isWrite, kindOf } from '../../../run/measuring/request-tracker.ts';
import { chosenWorkload, DRAIN_US } from '../../../run/workload.ts';
import type { ResolvedScenario } from '../../../scenario/index.ts';
import { firstEndpoints } from '../../../scenario/placement.ts';
import { call, RealProgram } from './client.ts';
import { nowUs, WallClockSimulator } from './clock.ts';
import type { RealCluster, RealMember } from './etcd-cluster.ts';
import { asStored } from './etcd-grpc.ts';
import { GoDriver, type RealClient } from './go-driver.ts';
import { nodeClient } from './node-client.ts';
import { prefill, sendOrFail, type Writer, writeKeys } from './prefill.ts';
import type { RealRequest, RealWorkload, WorkloadRecord } from './workload.ts';

type Operation = { -readonly [Key in keyof RecordedOperation]: RecordedOperation[Key] };
type Balancer = ClientConfig['balancer'];

/** The client in whose name the history has an operator's requests. */
const OPERATOR = 'operator';

/** The members that a program knows, and the `host:port` at which it reaches each. */
interface Reach {
  readonly endpoints: readonly string[];
  readonly addressOf: (member: string) => string;
}

const programName = (index: number): string => `apiserver${index + 1}`;

/** With the same seed, the workload draws the same operations as in the simulation. */
export class RealLoad implements RealWorkload {
  private readonly scenario: ResolvedScenario;
  private readonly cluster: RealCluster;
  private readonly simulator: WallClockSimulator;
  /** By name and balancer. */
  private readonly programs = new Map<string, RealProgram>();
  /** The current endpoints of each of the scenario's programs. */
  private readonly endpoints: (readonly string[])[];
  /** All requests, including those of `prepare`, timed by the machine's clock. */
  private readonly history: Operation[] = [];
  private readonly driver: GoDriver | undefined;
  private readonly endCallbacks: (() => void)[] = [];
  /** The metrics that the workload reports itself. */
  private readonly reported: Record<string, Reported[string]> = {};
  /** Starts the workload; set by `prepare`. */
  private begin: () => void = () => {};
  private done: () => void = () => {};
  private startUs = 0;
  private lastLeaseId = 0;

  /**
   * @param seed the seed of the simulated run whose operations and arrival times are repeated
   * @param driver the path of the Go driver; without one, the clients are Node's
   */
  constructor(
    scenario: ResolvedScenario,
    cluster: RealCluster,
    { seed, driver }: { readonly seed: string; readonly driver?: string | undefined },
  ) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.endpoints = Array.from({ length: scenario.cluster.apiservers }, (_, i) => firstEndpoints(scenario, i));
    this.simulator = new WallClockSimulator(seed);
    this.driver = driver === undefined ? undefined : new GoDriver(driver, cluster, this.simulator);
  }

  async prepare(): Promise<void> {
    const { simulator } = this;
    const { workload, options, existingKeys } = chosenWorkload(this.scenario);
    await this.fillDatabase(existingKeys);
    const env = this.env();
    this.begin = await new Promise((ready) =>
      simulator.resume(() =>
        workload.prepare ? workload.prepare(env, options, ready) : ready(() => workload.start(env, options)),
      ),
    );
  }

  /** Writes the prefill and the workload's keys at the leader, and waits until every member has them. */
  private async fillDatabase(existingKeys: readonly ExistingKeys[]): Promise<void> {
    const { leader, founders } = this.cluster;
    const database = this.scenario.cluster.prefill;
    if (database === undefined && existingKeys.length === 0) return;
    const writer = this.writerAt(leader ?? founders[0]!);
    if (database !== undefined) await prefill(writer, database);
    for (const group of keysToAdd(database, existingKeys)) await writeKeys(writer, group);
    // A member responds to a linearizable read only when it has applied all earlier writes.
    for (const member of founders) await sendOrFail(this.writerAt(member), { kind: 'range', key: '~' });
  }

  /** A client of one member, without the scenario's delays. */
  private writerAt({ name, url }: RealMember): Writer {
    const reach = { endpoints: [name], addressOf: () => new URL(url).host };
    const program = this.program(`prefill/${name}`, reach, { name: 'pick-first', options: {} });
    const channel = program.dial('prefill');
    return {
      send: (request) => this.send('prefill', request, (stored) => call(channel, stored, 60e6)),
      maxRequestBytes: this.scenario.cluster.members[0]!.raft.maxRequestBytes,
    };
  }

  /**
   * Waits until the clients are connected and their balancers' first status polls have returned, as the simulator does.
   *
   * clientv3 does not expose its connections. So with the driver, this waits for stand-in clients that start later and use the
   * same network paths.
   */
  private async clientsSetUp(): Promise<void> {
    const standIns = Array.from({ length: this.driver ? this.scenario.cluster.apiservers : 0 }, (_, i) =>
      this.program(`stand-in${i + 1}`, this.reachOf(i), { name: 'pick-leader', options: {} }),
    );
    for (const standIn of standIns) standIn.dial('set-up');
    const names = this.cluster.founders.map(({ name }) => name);
    const isDone = (): boolean => [...this.programs.values()].every(({ setUp }) => setUp.isDone(names));
    for (const deadlineUs = nowUs() + SET_UP_LIMIT_US; nowUs() < deadlineUs && !isDone();) await sleep(10);
    for (const standIn of standIns) standIn.close();
  }

  private reachOf(programIndex: number): Reach {
    const { network } = this.cluster.parts;
    return {
      endpoints: this.endpoints[programIndex]!,
      addressOf: (member) => network.clientAddress(member, programIndex),
    };
  }

  run(startUs: number): Promise<void> {
    this.startUs = startUs;
    return new Promise((done) => {
      this.done = done;
      this.simulator.resume(this.begin);
    });
  }

  async changeEndpoints(index: number, members: readonly string[]): Promise<void> {
    this.endpoints[index] = members;
    const own = [...this.programs.values()].filter(({ name }) => name === programName(index));
    const closings = own.map((program) => program.setEndpoints(members));
    await sleep(DRAIN_US / 1000);
    for (const close of closings) close();
  }

  recordOperator(request: Request): (outcome: Outcome) => void {
    return this.record(OPERATOR, request, () => {});
  }

  end(): WorkloadRecord {
    const { startUs } = this;
    for (const end of this.endCallbacks) this.simulator.resume(end);
    this.simulator.close();
    const history = this.history.map(({ invokedUs, returnedUs, ...operation }) => ({
      ...operation,
      invokedUs: invokedUs - startUs,
      returnedUs: returnedUs && returnedUs - startUs,
    }));
    for (const program of this.programs.values()) program.close();
    return {
      requests: history.filter(({ invokedUs, client }) => invokedUs >= 0 && client !== OPERATOR).map(requestOf),
      history,
      ...(this.driver && { reported: this.reported }),
    };
  }

  /** The mod revision of each key that `fillDatabase` has written. They differ from the simulation's, since it writes in batches. */
  private initialRevisions(): ReadonlyMap<string, number> {
    const revisions = new Map<string, number>();
    for (const { request, outcome } of this.history) {
      if (request.kind !== 'txn' || outcome?.kind !== 'txn') continue;
      for (const { key } of request.success) revisions.set(key, outcome.header.revision);
    }
    return revisions;
  }

  /** The environment that the workload's code sees, with real clients in place of simulated ones. */
  private env(): WorkloadEnv {
    const { scenario, simulator } = this;
    const programs = Array.from({ length: scenario.cluster.apiservers }, (_, i) => {
      const program: Pick<ClientProgram, 'endpoints' | 'newClient'> = {
        endpoints: this.endpoints[i]!,
        newClient: (name, balancer = scenario.client.balancer, { isObserver = false } = {}) => {
          const owner = programName(i);
          const reach = this.reachOf(i);
          // An observer, which only measures, always uses grpc-js. clientv3 is pinned to a member by giving it only that address.
          if (this.driver !== undefined && !isObserver) {
            const pinned = reach.endpoints.find((member) => member === balancer.options['to']);
            return this.recordingClient(
              `${owner}/${name}`,
              this.driver.newClient((pinned ? [pinned] : reach.endpoints).map(reach.addressOf), {
                ...scenario.client,
                balancer,
              }),
            );
          }
          const program = this.program(owner, reach, balancer);
          return this.recordingClient(
            `${owner}/${name}`,
            nodeClient({ program, channel: program.dial(name), simulator, isObserver }),
          );
        },
      };
      return program;
    });
    const ignore = (): void => {};
    const initialRevisions = this.initialRevisions();
    const reports: Partial<WorkloadEnv> = {
      initialRevisionOf: (key) => initialRevisions.get(key),
      prefilled: groupsOf(scenario.cluster.prefill),
      observe: ignore,
      note: ignore,
      report: (metric, _unit, value, about) => {
        this.reported[metric] = { value, ...about };
      },
      whenClientsSetUp: (next) => void this.clientsSetUp().then(() => simulator.resume(next)),
      atEnd: (end) => this.endCallbacks.push(end),
    };
    const openRequests = { sent: () => 0, ended: ignore, addQueue: ignore };
    // The workloads that `verify` accepts use no more than this.
    return { simulator, programs, openRequests, ...reports, done: () => this.done() } as unknown as WorkloadEnv;
  }

  private program(name: string, reach: Reach, balancer: Balancer): RealProgram {
    const key = JSON.stringify([name, balancer]);
    const config = { ...this.scenario.client, balancer };
    const parts = { name, ...reach, names: this.cluster.names, config, streams: this.simulator.streams };
    return this.programs.getOrInsertComputed(key, () => new RealProgram(parts));
  }

  /** A client as workloads use it, whose requests go into the history. */
  private recordingClient(name: string, real: RealClient): EtcdClient {
    const { simulator } = this;
    const client: Pick<EtcdClient, 'timeoutUs' | 'dial' | 'request' | 'submit' | 'watch' | 'keepAlive'> = {
      timeoutUs: this.scenario.client.requestTimeoutUs,
      dial: (up) => void real.dialled.then(() => simulator.resume(up)),
      request: (request, done, timeoutUs = client.timeoutUs) =>
        void this.send(name, request, (stored) => real.call(stored, timeoutUs)).then((outcome) =>
          simulator.resume(() => done(outcome)),
        ),
      submit: (request, { done }, timeoutUs) => client.request(request, done, timeoutUs),
      watch: real.watch,
      keepAlive: (leaseId, { renewing, lost }) =>
        real.keepAlive(leaseId, {
          lost,
          renewing: () => ({ done: this.record(name, { kind: 'lease-keep-alive', leaseId }, renewing().done) }),
        }),
    };
    return client as EtcdClient;
  }

  private send(client: string, asked: Request, transmit: (request: Request) => Promise<Outcome>): Promise<Outcome> {
    // Choose lease ids here, since those that etcd chooses are too large for JavaScript's numbers.
    const request = asked.kind === 'lease-grant' ? { leaseId: ++this.lastLeaseId, ...asked } : storable(asked);
    return new Promise((done) => {
      const ended = this.record(client, request, done);
      void transmit(request).then(ended);
    });
  }

  /** Adds a request to the history. @returns a function that records the outcome, and then calls `done` */
  private record(client: string, request: Request, done: (outcome: Outcome) => void): (outcome: Outcome) => void {
    const operation: Operation = { client, request, invokedUs: nowUs() };
    this.history.push(operation);
    return (outcome) => {
      Object.assign(operation, { outcome, returnedUs: nowUs() });
      done(outcome);
    };
  }
}

/** The request with the text of each value cut to its size, so that the history has what etcd stores. */
function storable<Kind extends Request>(request: Kind): Kind {
  if (request.kind === 'put') return { ...request, value: asStored(request.value) };
  return request.kind === 'txn' ? { ...request, success: request.success.map(storable) } : request;
}

function bytesOf(request: Request, outcome: Outcome | undefined): number {
  if (request.kind === 'put') return request.value.sizeBytes;
  if (request.kind === 'txn') return request.success.reduce((sum, each) => sum + bytesOf(each, undefined), 0);
  return outcome?.kind === 'range'
    ? outcome.kvs.reduce((sum, { key, value }) => sum + key.length + value.sizeBytes, 0)
    : 0;
}

function requestOf({ client, request, invokedUs, returnedUs, outcome }: RecordedOperation): RealRequest {
  return {
    client,
    kind: kindOf(request),
    isWrite: isWrite(request),
    bytes: bytesOf(request, outcome),
    sentUs: invokedUs,
    endedUs: returnedUs,
    member: outcome?.kind === 'error' ? undefined : outcome?.header.member,
    error: outcome?.kind === 'error' ? `${outcome.code}: ${outcome.text}` : undefined,
  };
}
