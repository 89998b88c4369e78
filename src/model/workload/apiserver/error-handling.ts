/*
 * What the start-up code of a Kubernetes control plane does when an etcd request fails. A *chain* is a recorded sequence of
 * steps, such as the apiserver's post-start hook that creates the RBAC roles. A *pass* is one attempt to run all its steps.
 */

import { type Process, type Simulator, sleep, wait } from '../../../engine/index.ts';
import { onPath } from '../critical-path.ts';
import { API_TIMEOUT_US, TIMERS_US, WRITE_TIMEOUT_US } from './timing.ts';

/** Thrown when a request fails and is not retried, to abort the current step. */
export class RequestFailed extends Error {}

/**
 * - `finish-pass`: the chain goes on with its next step, and starts over when it has done the last.
 * - `start-over`: the chain skips its remaining steps, and starts over.
 * - `exit`: the process ends.
 */
type ErrorReaction = 'finish-pass' | 'start-over' | 'exit';

/** `ensure` is the read of a create-if-missing step, and `write` is any create or update. */
export type FallibleRequest = 'get' | 'list' | 'ensure' | 'write';

/** What a chain does when a request fails. Unlisted requests are retried. */
export interface ErrorHandling {
  readonly reactions: Readonly<Partial<Record<FallibleRequest, ErrorReaction>>>;
  /** Why the process exits. */
  readonly failure: string;
  /**
   * The pause before the chain starts over, µs; undefined if it gives up. Both times count from the start of the first pass.
   */
  readonly pauseUs?: (pass: { readonly beganUs: number; readonly endedUs: number }) => number | undefined;
}

const HOOK_LIMIT_US = 30_000_000;
/** What remains of a hook's time when its first pass begins, after one tick. */
const POLL_LIMIT_US = HOOK_LIMIT_US - TIMERS_US.hookPoll;

/**
 * Starts the next pass over the steps at the next tick. The time limit interrupts no pass, and one last pass follows it.
 *
 * Source: apimachinery/pkg/util/wait (Poll, waitForWithContext).
 */
const poll: ErrorHandling['pauseUs'] = ({ beganUs, endedUs }) => {
  if (beganUs >= POLL_LIMIT_US) return undefined;
  return endedUs >= POLL_LIMIT_US ? 0 : TIMERS_US.hookPoll - (endedUs % TIMERS_US.hookPoll);
};

/**
 * From Kubernetes 1.38 on, the first pass begins at once, and no pass begins after the time limit.
 *
 * Source: apimachinery/pkg/util/wait (PollUntilContextTimeout).
 */
const pollAtOnce: ErrorHandling['pauseUs'] = ({ beganUs, endedUs }) => {
  const tickUs = beganUs - (beganUs % TIMERS_US.hookPoll) + TIMERS_US.hookPoll;
  const nextUs = Math.max(tickUs, endedUs);
  return nextUs >= HOOK_LIMIT_US ? undefined : nextUs - endedUs;
};

/** Source: pkg/registry/rbac/rest/storage_rbac.go (EnsureRBACPolicy). */
const ROLES: ErrorHandling = {
  reactions: { get: 'start-over', list: 'start-over', ensure: 'finish-pass', write: 'finish-pass' },
  failure: 'it cannot create the roles',
  pauseUs: poll,
};

/** Source: pkg/registry/scheduling/rest/storage_scheduling.go (AddSystemPriorityClasses). */
const PRIORITY_CLASSES: ErrorHandling = {
  reactions: { ensure: 'start-over', write: 'exit' },
  failure: 'it cannot create the priority classes',
  pauseUs: poll,
};

export const REPAIR_FAILURE = "it cannot check the services' addresses and ports";

/** The policies, by the name that a chain gives in its `onError`. */
export const ERROR_HANDLING = {
  roles: ROLES,
  'roles-at-once': { ...ROLES, pauseUs: pollAtOnce },
  'priority-classes': PRIORITY_CLASSES,
  'priority-classes-at-once': { ...PRIORITY_CLASSES, pauseUs: pollAtOnce },
  /** Source: pkg/controlplane/controller.go (Controller.Start), v1.20. */
  'single-repair': { reactions: { list: 'exit', write: 'exit' }, failure: REPAIR_FAILURE },
  /** The next pass comes after the hook's deadline. Source: pkg/registry/core/service/portallocator/controller (Repair.RunUntil). */
  'periodic-repair': {
    reactions: { list: 'start-over', write: 'start-over' },
    failure: REPAIR_FAILURE,
    pauseUs: () => TIMERS_US.rangeCheck,
  },
  /** Source: controller-manager/pkg/clientbuilder/client_builder_dynamic.go (ClientOrDie). */
  'service-accounts': {
    reactions: { ensure: 'exit', write: 'exit' },
    failure: "it cannot create a controller's service account",
  },
} as const satisfies Readonly<Record<string, ErrorHandling>>;

/** Runs the steps of a chain until they have all succeeded in one pass, or its `ErrorHandling` ends the process. */
export class Passes {
  private readonly handling: ErrorHandling;
  private readonly simulator: Simulator;
  private readonly exit: (reason: string) => void;
  /** The kind of the request in flight. A chain has only one at a time. */
  private request: FallibleRequest = 'get';
  private hasFailed = false;

  constructor(handling: ErrorHandling, simulator: Simulator, exit: (reason: string) => void) {
    this.handling = handling;
    this.simulator = simulator;
    this.exit = exit;
  }

  *run(pass: () => Process, onRepeat?: () => void): Process {
    const { simulator } = this;
    const startUs = simulator.nowUs;
    for (;;) {
      const beganUs = simulator.nowUs - startUs;
      this.hasFailed = false;
      try {
        yield* pass();
      } catch (error) {
        if (!(error instanceof RequestFailed)) throw error;
      }
      if (!this.hasFailed) return;
      const pauseUs = this.handling.pauseUs?.({ beganUs, endedUs: simulator.nowUs - startUs });
      yield* pauseUs === undefined ? this.giveUp() : onPath('back-off', sleep(simulator, pauseUs));
      onRepeat?.();
    }
  }

  /** Runs one step of a pass. */
  *step(requests: Process): Process {
    try {
      yield* requests;
    } catch (error) {
      if (!(error instanceof RequestFailed)) throw error;
      this.hasFailed = true;
      const reaction = this.handling.reactions[this.request];
      if (reaction === 'exit') yield* this.giveUp();
      if (reaction === 'start-over') throw error;
    }
  }

  /** Notes the next request. @returns its timeout, µs; undefined if it is retried until it succeeds */
  begin(request: FallibleRequest): number | undefined {
    this.request = request;
    if (this.handling.reactions[request] === undefined) return undefined;
    return request === 'write' ? WRITE_TIMEOUT_US : API_TIMEOUT_US;
  }

  /** Exits the program. The returned process never completes. */
  private giveUp(): Process {
    return wait<void>(() => this.exit(this.handling.failure));
  }
}
