// Creates the metrics that each round of a benchmark returns as a list.

/** CPU time of `work`, in all threads of this process, µs. */
export function cpuUsOf(work) {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

/** @param unit the unit of work, such as `puts` */
export function speed(figure, unit, { count, cpuUs }) {
  return { figure, unit: `${unit}/CPU s`, value: (count * 1e6) / cpuUs, costUs: cpuUs / count };
}

/** A time that is compared with the kernel's CPU time. */
export function seconds(figure, us) {
  return { figure, unit: 's', value: us / 1e6, costUs: us };
}

/** A value that is not scaled by the speed of the machine. */
export function amount(figure, unit, value) {
  return { figure, unit, value };
}
