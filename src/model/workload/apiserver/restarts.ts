/** From the end of a process until its successor starts, without back-off. Source: the measured control plane. */
export const RESTART_US = 1_000_000;

/** Source: pkg/kubelet/kubelet.go (initialCrashLoopBackOff, MaxCrashLoopBackOff). */
const CRASH_LOOP = { firstUs: 10_000_000, maxUs: 300_000_000, resetUs: 600_000_000 } as const;

/** Computes the delay before a control plane process that has exited is restarted. */
export class Restarts {
  private readonly backsOff: boolean;
  private exitedUs = Number.NEGATIVE_INFINITY;
  private backoffUs = 0;

  /** @param backsOff whether a kubelet runs the process, which applies CrashLoopBackOff from the second exit on */
  constructor(backsOff: boolean) {
    this.backsOff = backsOff;
  }

  /** Notes an exit. @returns the time until the next process starts, µs */
  afterExit(nowUs: number): number {
    if (!this.backsOff) return RESTART_US;
    const { firstUs, maxUs, resetUs } = CRASH_LOOP;
    const isFirst = nowUs - this.exitedUs > resetUs;
    this.exitedUs = nowUs;
    this.backoffUs = isFirst ? 0 : Math.min(Math.max(firstUs, 2 * this.backoffUs), maxUs);
    return Math.max(RESTART_US, this.backoffUs);
  }

  /** Resets the back-off, as a power loss or a new pod does. */
  forget(): void {
    this.exitedUs = Number.NEGATIVE_INFINITY;
  }
}
