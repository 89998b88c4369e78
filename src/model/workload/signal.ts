import { currentContext, type Process, type Simulator, wait } from '../../engine/index.ts';

/** An event that happens once. Whoever waits for it continues at that moment, or at once if it has happened already. */
export class Signal {
  fired = false;
  /** The tracing context (critical-path.ts) of the process that fired the signal, for processes that poll `fired` to adopt. */
  context: object | undefined = undefined;
  private waiting: (() => void)[] = [];

  readonly fire = (): void => {
    this.fired = true;
    this.context ??= currentContext();
    const waiting = this.waiting;
    this.waiting = [];
    for (const proceed of waiting) proceed();
  };

  whenFired(run: () => void): void {
    if (this.fired) run();
    else this.waiting.push(run);
  }

  wait(): Process {
    return wait<void>((done) => this.whenFired(done));
  }

  /** Waits with a timeout. @returns whether the signal fired in time */
  waitAtMost(simulator: Simulator, timeoutUs: number): Process<boolean> {
    return wait<boolean>((done) => {
      let isOver = false;
      const end = (hasFired: boolean): void => {
        if (isOver) return;
        isOver = true;
        if (hasFired) simulator.cancel(timer);
        done(hasFired);
      };
      const timer = simulator.startTimer(timeoutUs, end, false);
      this.whenFired(() => end(true));
    });
  }
}
