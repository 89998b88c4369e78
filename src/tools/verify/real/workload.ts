/*
 * The interface of a workload in a trial, and what the workload records.
 */

import type { Reported } from '../../../analysis/verify/observed.ts';
import type { RecordedOperation } from '../../../checking/history/index.ts';
import type { Outcome, Request } from '../../../model/api/index.ts';
import type { ComponentEvent } from '../../../model/workload/events.ts';
import type { RestartManner } from '../../../model/workload/workload.ts';

/** A request to a real server. Times count from the start of the workload. */
export interface RealRequest {
  readonly client: string;
  readonly kind: string;
  readonly isWrite: boolean;
  /** The size of the values that the request wrote or read. */
  readonly bytes: number;
  readonly sentUs: number;
  /** Undefined if it was still in flight at the end. */
  readonly endedUs: number | undefined;
  /** The etcd member that responded, or the API server that was called. */
  readonly member: string | undefined;
  readonly error: string | undefined;
}

export interface WorkloadRecord {
  readonly requests: readonly RealRequest[];
  /** The same requests with their content, if they went to etcd itself, and those of the setup and the operator. */
  readonly history?: readonly RecordedOperation[];
  /** The workload's own metrics, if its clients were clientv3. */
  readonly reported?: Reported;
  /** When the controller manager and the scheduler got their leases, lost them, or stopped. */
  readonly components?: readonly ComponentEvent[];
  /** When a control plane reached each step of its start, s, by the name of the metric. */
  readonly milestones?: Readonly<Record<string, number>>;
}

/** What clients do in a trial. */
export interface RealWorkload {
  /** Does the setup, which is not measured. */
  prepare(): Promise<void>;
  /** Resolves if the workload ends by itself. @param startUs the present time */
  run(startUs: number): Promise<void>;
  /** Kills the processes on the machine of an API server. @returns a function that starts them again */
  switchOff?(apiserver: number): () => void;
  /** Restarts an API server, and resolves when the new process is ready. */
  restartApiserver?(apiserver: number, manner: RestartManner): Promise<void>;
  /** Gives one client program other endpoints, and resolves when it has closed its old connections. */
  changeEndpoints?(program: number, members: readonly string[]): Promise<void>;
  /** Adds an operator's request to the clients' history. @returns a function that records its outcome */
  recordOperator?(request: Request): (outcome: Outcome) => void;
  end(): WorkloadRecord;
}
