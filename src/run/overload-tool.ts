/*
 * Implements the fault `overload`, which floods one member with large reads from a simulated copy of etcd's benchmark tool.
 */

import { Cpu, optionValues, Program } from '../engine/index.ts';
import { type ClientConfig, ClientProgram, type EtcdClient } from '../model/client/index.ts';
import type { FaultEnv, OverloadSize } from '../model/faults/fault.ts';
import { OVERLOAD_OPTIONS } from '../model/faults/overload.ts';
import { NETEM_OFF } from '../model/network/types.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import { type Cluster, policyNamed } from './cluster.ts';

interface Load extends Omit<OverloadSize, 'valueBytes'> {
  /** Total reads per client; 0 means until the tool is stopped. */
  readonly count: number;
}

/** Time limit for writing the value before the run starts, µs. */
const PREPARE_US = 60_000_000;

/**
 * Returns the function with which an `overload` fault starts its load, or an empty object if the scenario has no such fault. It
 * first runs the simulation until the value that the load reads has been written.
 */
export function overloadFor(cluster: Cluster, scenario: ResolvedScenario): Pick<FaultEnv, 'overload'> {
  const faults = scenario.faults.filter(({ action }) => action === 'overload');
  if (faults.length === 0) return {};
  const tool = new OverloadTool(cluster, scenario);
  const sizes = faults.map(({ options }) => optionValues(OVERLOAD_OPTIONS, options).valueSizeBytes);
  const { simulator } = cluster;
  let ready = false;
  tool.prepare(Math.max(...sizes), () => {
    ready = true;
  });
  const giveUpUs = simulator.nowUs + PREPARE_US;
  while (!ready && simulator.nowUs < giveUpUs) simulator.run(simulator.nowUs + 10_000);
  return { overload: (target, load) => tool.start(target.name, { ...load, count: 0 }) };
}

const HOST = '(benchmark)';
const KEY = 'benchmark/value';
/** Pause after a failed get, µs. */
const ERROR_PAUSE_US = 100_000;

/**
 * etcd's benchmark tool on a host of its own: many clients read one large value from one member, linearizably.
 *
 * Model: when etcd's benchmark tool overloads a member, HTTP/2 flow control never delays a response, and the responses on a
 * connection are sent one after another instead of being interleaved. The first responses on a new connection arrive slightly too
 * early. The tool's clients stay with their member even if it loses leadership. That member then has to ask the new leader for the
 * commit index to serve each of their reads.
 */
export class OverloadTool {
  /** The outcomes of the reads so far; `totalUs` is the time that the successful ones took together. */
  readonly record = { gets: 0, errors: 0, totalUs: 0 };
  private readonly cluster: Cluster;
  private readonly config: ClientConfig;
  private readonly newProcess: () => Program;

  constructor(cluster: Cluster, scenario: ResolvedScenario) {
    this.cluster = cluster;
    const { sharedCores, clientCores, clientSpeed, clientWakeUp } = scenario.cluster;
    cluster.network.addHost({ name: HOST, egress: NETEM_OFF });
    const cpu = sharedCores === undefined ? new Cpu(cluster.simulator, clientCores, clientSpeed) : undefined;
    this.newProcess = () => (cpu === undefined ? cluster.newProgram(0) : new Program(cpu, clientWakeUp));
    this.config = { ...scenario.client, balancer: { name: 'round-robin', options: {} }, requestTimeoutUs: 0 };
  }

  /** Writes the value that the load will read, then calls `done`. */
  prepare(valueBytes: number, done: () => void): void {
    const { clients, end } = this.connect(this.cluster.members[0]!.name, 1);
    const client = clients[0]!;
    const value = { text: 'large', sizeBytes: valueBytes };
    const put = (): void =>
      client.request(
        { kind: 'put', key: KEY, value },
        (outcome) => {
          if (outcome.kind === 'error') return put();
          end();
          done();
        },
        5e6,
      );
    put();
  }

  /** Starts the load on a member. @returns a function that ends the tool's process and all its requests */
  start(member: string, { clients, connections, inFlight, count }: Load): () => void {
    const { clients: shared, end } = this.connect(member, Math.min(connections, clients));
    let running = true;
    for (let i = 0; i < clients; i++) {
      const client = shared[i % shared.length]!;
      let left = count > 0 ? count : Number.POSITIVE_INFINITY;
      const next = (): void => {
        if (running && left-- > 0) this.get(client, next);
      };
      for (let i = 0; i < inFlight; i++) next();
    }
    return () => {
      running = false;
      end();
    };
  }

  private get(client: EtcdClient, next: () => void): void {
    const { simulator } = this.cluster;
    const beganUs = simulator.nowUs;
    client.request({ kind: 'range', key: KEY }, (outcome) => {
      if (outcome.kind === 'error') {
        this.record.errors++;
        simulator.schedule(ERROR_PAUSE_US, next, undefined);
        return;
      }
      this.record.gets++;
      this.record.totalUs += simulator.nowUs - beganUs;
      simulator.schedule(0, next, undefined);
    });
  }

  /** A new process whose clients have one connection each, all to the same member, and a function that ends it. */
  private connect(memberName: string, count: number): { clients: readonly EtcdClient[]; end: () => void } {
    const { simulator, network, members } = this.cluster;
    const { name, host } = members.find((member) => member.name === memberName)!.address;
    const process = this.newProcess();
    const program = new ClientProgram({
      name: `${HOST}/${name}`,
      simulator,
      network,
      host: HOST,
      program: process,
      endpoints: [{ name, host }],
      config: this.config,
      policyNamed,
    });
    const clients = Array.from({ length: count }, (_, i) => program.newClient(`${i + 1}`));
    const end = (): void => {
      process.kill();
      for (const client of clients) client.close();
    };
    return { clients, end };
  }
}
