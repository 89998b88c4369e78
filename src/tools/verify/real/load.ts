import { setTimeout as sleep } from 'node:timers/promises';
import type { RecordedOperation } from '../../../checking/history/index.js';
import { optionValues, Streams } from '../../../engine/index.js';
import type { Outcome, Request } from '../../../model/api/index.js';
import type { Channel } from '../../../model/client/channel.js';
import { closedLoop } from '../../../model/workload/closed-loop.js';
import { ERROR_PAUSE_US } from '../../../model/workload/load.js';
import { openLoop } from '../../../model/workload/open-loop.js';
import { OPERATION_OPTIONS, OperationSource } from '../../../model/workload/operation-source.js';
import { sequential } from '../../../model/workload/sequential.js';
import { isWrite } from '../../../run/drills/request-log.js';
import { kindOf } from '../../../run/unanswered.js';
import type { ResolvedScenario } from '../../../scenario/index.js';
import { call, RealProgram } from './client.js';
import { nowUs, sleepUntil } from './clock.js';
import type { RealCluster } from './etcd-cluster.js';
import { asStored } from './etcd-grpc.js';
import type { RealRequest, RealWorkload, WorkloadRecord } from './workload.js';

interface Client {
  readonly name: string;
  readonly channel: Channel;
}

type Operation = { -readonly [Key in keyof RecordedOperation]: RecordedOperation[Key] };

/** The workloads `sequential`, `open-loop` and `closed-loop` on real members. They draw the same operations as in the simulator. */
export class RealLoad implements RealWorkload {
  private readonly scenario: ResolvedScenario;
  private readonly streams: Streams;
  private readonly programs: readonly RealProgram[];
  private readonly source: OperationSource;
  private readonly timeoutUs: number;
  private readonly history: Operation[] = [];
  private left: number;
  private startUs = 0;

  /** @param seed that of the replication whose operations and arrivals it takes */
  constructor(scenario: ResolvedScenario, cluster: RealCluster, seed: string) {
    const { workload, client: config } = scenario;
    const options = optionValues(OPERATION_OPTIONS, only(workload.options, Object.keys(OPERATION_OPTIONS)));
    this.scenario = scenario;
    this.streams = new Streams(seed);
    this.source = new OperationSource(this.streams, workload.kind, options);
    this.timeoutUs = options.timeoutUs > 0 ? options.timeoutUs : config.requestTimeoutUs;
    this.left = options.count > 0 ? options.count : Number.POSITIVE_INFINITY;
    this.programs = Array.from({ length: scenario.cluster.apiservers }, (_, i) => {
      const known = scenario.cluster.topology === 'stacked' ? [cluster.members[i]!] : cluster.members;
      const endpoints = new Map(known.map(({ name }) => [name, cluster.parts.network.clientAddress(name, i)]));
      const { names } = cluster;
      return new RealProgram({ name: `apiserver${i + 1}`, endpoints, names, config, streams: this.streams });
    });
  }

  async prepare(): Promise<void> {}

  async run(startUs: number): Promise<void> {
    this.startUs = startUs;
    const { kind, options } = this.scenario.workload;
    if (kind === sequential.kind) {
      const { thinkTimeUs } = optionValues(sequential.options!, options);
      await this.sendInTurn(await this.dial(0, kind), thinkTimeUs);
    } else if (kind === closedLoop.kind) {
      const { clients: callers, connections = callers, thinkTimeUs } = optionValues(closedLoop.options!, options);
      const clients = await Promise.all(
        Array.from({ length: connections }, (_, i) => this.dial(i, `${kind}/${i + 1}`)),
      );
      await Promise.all(
        Array.from({ length: callers }, (_, i) => this.sendInTurn(clients[i % connections]!, thinkTimeUs)),
      );
    } else {
      await this.sendAtRate(await Promise.all(this.programs.map((_, i) => this.dial(i, kind))));
    }
  }

  end(): WorkloadRecord {
    this.left = 0;
    const history = this.history.map((operation) => ({ ...operation }));
    for (const program of this.programs) program.close();
    return { requests: history.map(requestOf), history };
  }

  private async dial(place: number, name: string): Promise<Client> {
    const program = place % this.programs.length;
    return { name: `apiserver${program + 1}/${name}`, channel: await this.programs[program]!.dial(name) };
  }

  private async sendInTurn(client: Client, thinkUs: number): Promise<void> {
    while (this.left > 0) {
      const { kind } = await this.send(client);
      const pauseUs = kind === 'error' ? Math.max(thinkUs, ERROR_PAUSE_US) : thinkUs;
      if (pauseUs > 0) await sleep(pauseUs / 1000);
    }
  }

  private async sendAtRate(clients: readonly Client[]): Promise<void> {
    const { ratePerSec, arrivals } = optionValues(openLoop.options!, this.scenario.workload.options);
    const gaps = this.streams.stream('workload/open-loop/arrivals');
    const sent: Promise<Outcome>[] = [];
    for (let atUs = nowUs(); this.left > 0; ) {
      atUs += (1e6 / ratePerSec) * (arrivals === 'poisson' ? gaps.exponential() : 1);
      await sleepUntil(atUs);
      // A client that is behind must still read its responses.
      if (sent.length % 50 === 49) await new Promise((resume) => setImmediate(resume));
      if (this.left > 0) sent.push(this.send(clients[sent.length % clients.length]!));
    }
    await Promise.all(sent);
  }

  private async send({ name, channel }: Client): Promise<Outcome> {
    this.left--;
    const request = storable(this.source.next().request);
    const operation: Operation = { client: name, request, invokedUs: nowUs() - this.startUs };
    this.history.push(operation);
    operation.outcome = await call(channel, request, this.timeoutUs);
    operation.returnedUs = nowUs() - this.startUs;
    return operation.outcome;
  }
}

function only<Value>(options: Readonly<Record<string, Value>>, keys: readonly string[]): Record<string, Value> {
  return Object.fromEntries(Object.entries(options).filter(([key]) => keys.includes(key)));
}

function storable<Kind extends Request>(request: Kind): Kind {
  if (request.kind === 'put') return { ...request, value: asStored(request.value) };
  return request.kind === 'txn' ? { ...request, success: request.success.map(storable) } : request;
}

function bytesOf(request: Request, outcome: Outcome | undefined): number {
  if (request.kind === 'put') return request.value.sizeBytes;
  if (request.kind === 'txn') return request.success.reduce((sum, each) => sum + bytesOf(each, undefined), 0);
  return outcome?.kind === 'range' ? outcome.kvs.reduce((sum, { value }) => sum + value.sizeBytes, 0) : 0;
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
