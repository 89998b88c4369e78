/*
 * What the real implementation of a fault gets and returns during a trial. Each real fault has the name and the options of
 * its simulated counterpart.
 *
 * A *condition*, such as a crash, lasts until something ends it. An *operation*, such as a defragmentation, is a request by an
 * operator, which etcd may refuse. A *cut* blocks traffic from one host to another.
 */

import { type OptionDeclarations, type OptionValues, optionValues } from '../../../engine/index.ts';
import type { FaultConfig } from '../../../model/faults/config.ts';
import type { Cut } from '../../../model/faults/cut-link.ts';
import type { Fault, Remedy } from '../../../model/faults/fault.ts';
import { until } from './clock.ts';
import type { RealCluster, RealMember } from './etcd-cluster.ts';
import { CallFailed } from './etcd-grpc.ts';
import type { Topology } from './links.ts';
import type { RealWorkload } from './workload.ts';

/** What the faults of a trial act on. */
export interface TrialEnv {
  readonly cluster: RealCluster;
  readonly topology: Topology;
  readonly workload: Partial<RealWorkload>;
  /** Adds a line to the trial's timeline. */
  readonly note: (text: string) => void;
}

/** What one injection of a fault acts on, and how it reports its progress. */
export interface RealFaultEnv extends TrialEnv {
  /** The names of all of the fault's targets. */
  readonly targets: readonly string[];
  /** The cuts that are in force. */
  readonly cuts: Set<Cut>;
  /** Ends those faults of a member that this remedy ends. */
  readonly endFaults: (member: RealMember, remedy: Remedy) => Promise<void>;
  /** Marks the operation as refused. It still counts as done if its promise resolves later. */
  readonly refused: (error: string) => void;
  /** Notes that etcd has refused a part of the operation, which the operator retries or skips. */
  readonly partRefused: (part: string, error: string) => void;
  /** Marks the end of an operation that also leaves a condition, as a shutdown does. */
  readonly finished: () => void;
  /** Ends a condition before its time, because what it acted on is gone. */
  readonly ended: () => void;
}

export type EndFault = () => void | Promise<void>;

/**
 * @returns for a condition, a function that ends it. For an operation, a promise that resolves when it is done, with a function that
 *   reverses it if there is one. The promise rejects with `CallFailed` if etcd refuses, and stays pending if the work is never completed.
 */
export type RealInjection<Options = FaultConfig['options']> = (
  env: RealFaultEnv,
  target: RealMember,
  options: Options,
) => EndFault | Promise<EndFault | undefined> | Promise<void>;

export type RealFault = readonly [name: string, inject: RealInjection];

/** Pairs the name of a simulated fault with its real implementation, which gets the same parsed options. */
export function realFault<Declared extends OptionDeclarations>(
  fault: Fault<Declared>,
  inject: RealInjection<OptionValues<Declared>>,
): RealFault {
  return [
    fault.name,
    (env, target, written) => inject(env, target, optionValues((fault.options ?? {}) as Declared, written)),
  ];
}

/** The timeout of a call that may take as long as its work does, such as a defragmentation. */
export const OPERATION_TIMEOUT_US = 600e6;

/** Waits without a time limit, as the simulated operator does. A call that fails inside `holds` counts as false. */
export function waitFor(holds: () => boolean | Promise<boolean>): Promise<void> {
  return until('an operation', holds, { patienceMs: Number.POSITIVE_INFINITY, everyMs: 50 });
}

/** Never resolves. */
export function never(): Promise<never> {
  return new Promise(() => {});
}

/** @returns the error if a call fails; undefined if it succeeds */
export async function failureOf(call: Promise<unknown>): Promise<CallFailed | undefined> {
  try {
    await call;
    return undefined;
  } catch (error) {
    if (error instanceof CallFailed) return error;
    throw error;
  }
}

/** etcd's errors that do not say whether a proposal is applied in the end. */
const WITHOUT_DECISION = /request timed out|server stopped|request cancelled|proposal dropped/;

/** Whether a request has ended without an answer from the cluster, so that it may still take effect. */
export function isUndecided({ response: { code, text } }: CallFailed): boolean {
  const isConnectionLost = (code === 'Unavailable' || code === 'Canceled') && !text.startsWith('etcdserver:');
  return code === 'DeadlineExceeded' || isConnectionLost || WITHOUT_DECISION.test(text);
}

/** Waits until a member has applied what the leader has committed by now, or until the member has been removed. */
export async function caughtUp({ cluster }: TrialEnv, member: RealMember): Promise<void> {
  const wasListed = member.standing !== 'outside';
  const isRemoved = (): boolean => wasListed && member.standing === 'outside';
  await waitFor(async () => isRemoved() || (await member.ask('Status')).leader !== '0');
  const committed = Number((await cluster.leader?.ask('Status').catch(() => undefined))?.raftIndex ?? 0);
  await waitFor(async () => isRemoved() || Number((await member.ask('Status')).raftAppliedIndex) >= committed);
}
