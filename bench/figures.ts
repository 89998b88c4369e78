// Creates the metrics that each round of a benchmark returns as a list.

export interface Figure {
  /** The name of the metric. */
  readonly figure: string;
  readonly unit: string;
  readonly value: number;
  /** The time that is compared with a step of the kernel; undefined if the metric is not a time. */
  readonly costUs?: number;
}

/** CPU time of `work`, in all threads of this process, µs. */
export function cpuUsOf(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

/** @param unit the unit of work, such as `puts` */
export function speed(figure: string, unit: string, { count, cpuUs }: { count: number; cpuUs: number }): Figure {
  return { figure, unit: `${unit}/CPU s`, value: (count * 1e6) / cpuUs, costUs: cpuUs / count };
}

/** A time that is compared with the kernel's CPU time. */
export function seconds(figure: string, us: number): Figure {
  return { figure, unit: 's', value: us / 1e6, costUs: us };
}

/** A value that is not scaled by the speed of the machine. */
export function amount(figure: string, unit: string, value: number): Figure {
  return { figure, unit, value };
}
