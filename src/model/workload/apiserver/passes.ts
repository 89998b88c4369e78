import { type Process, type Simulator, sleep, wait } from '../../../engine/index.js';
import { onPath } from '../critical-path.js';
import { type ErrorHandling, type FallibleRequest, RequestFailed } from './error-handling.js';
import { API_TIMEOUT_US, WRITE_TIMEOUT_US } from './timing.js';

/** Runs the steps of a chain until they have all succeeded in one pass, or its `ErrorHandling` ends the process. */
export class Passes {
  private readonly handling: ErrorHandling;
  private readonly simulator: Simulator;
  private readonly exit: (reason: string) => void;
  /** A chain has one request in flight at a time. */
  private request: FallibleRequest = 'get';
  private hasFailed = false;

  constructor(handling: ErrorHandling, simulator: Simulator, exit: (reason: string) => void) {
    this.handling = handling;
    this.simulator = simulator;
    this.exit = exit;
  }

  *run(pass: () => Process): Process {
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

  /** Never returns. */
  private giveUp(): Process {
    return wait<void>(() => this.exit(this.handling.failure));
  }
}
