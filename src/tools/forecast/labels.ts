import { parse } from 'yaml';

/** The time between two scrapes if a policy does not set `scrape-interval`, s. */
export const SCRAPE_S = 5;

const FORECASTER = 'pick-leader-forecast';

/** The faults of one cell (a combination of the sweep's axes), in words. */
export interface Regime {
  readonly label: string;
  /** The label without the duration of the fault. */
  readonly family: string;
  /** Undefined without a fault, or with faults of several durations. */
  readonly lengthS: number | undefined;
}

/** Options that a label leaves out: times, and settings of the load. */
const LEFT_OUT = new Set(['at', 'every', 'action', 'target', 'for', 'clients', 'connections']);

/** Describes a value of the axis `faults`, such as "egress-delay of the leader by 300ms, for 5s". */
export function regimeOf(faults: string): Regime {
  const entries = (parse(faults) ?? []) as readonly Readonly<Record<string, string>>[];
  if (entries.length === 0) return { label: 'no trouble', family: 'no trouble', lengthS: undefined };
  const others = entries.filter(({ action }) => action !== 'move-leader');
  const words = others.map(({ action, target, ...options }) => {
    const who = target === 'leader' || target === 'follower' ? `the ${target}` : target;
    const sizes = Object.entries(options).flatMap(([name, value]) => (LEFT_OUT.has(name) ? [] : [`by ${value}`]));
    return [action, 'of', who, ...sizes].join(' ');
  });
  const moves = entries.length - others.length;
  if (moves > 0) words.push(`leadership moved ${moves} times meanwhile`);
  const family = words.join(', ');
  const [length = '', ...more] = new Set(others.map((fault) => fault['for'] ?? ''));
  if (length === '' || more.length > 0) return { label: family, family, lengthS: undefined };
  return { label: `${family}, for ${length}`, family, lengthS: seconds(length) };
}

/** Describes a value of the axis `workload`. */
export function trafficOf(workload = ''): string {
  return /kube-apiserver-init/.test(workload) ? 'control plane coming up' : 'steady traffic';
}

/** Describes a value of the axis `client.balancer`: `pick-leader`, `forecast oracle, hysteresis 2`. */
export function policyLabel(value: string): string {
  const { name, model = 'default', ...options } = readPolicy(value);
  const shortModel = String(model).replace(/^(.*\/)?(thesis-)?|\.json$/g, '');
  const first = name === FORECASTER ? `forecast ${shortModel}` : String(name);
  return [first, ...Object.entries(options).map(([option, setting]) => `${option} ${setting}`)].join(', ');
}

/** The time between two scrapes of a forecaster, s. */
export function scrapeIntervalOf(value: string): number {
  return seconds(String(readPolicy(value)['scrape-interval'])) ?? SCRAPE_S;
}

function readPolicy(value: string): Readonly<Record<string, unknown>> {
  const read: unknown = parse(value);
  return typeof read === 'object' && read !== null ? (read as Record<string, unknown>) : { name: value };
}

function seconds(text: string): number | undefined {
  const [, number, unit] = /^([\d.]+)(ms|s|m)$/.exec(text) ?? [];
  return unit === undefined ? undefined : Number(number) * { ms: 0.001, s: 1, m: 60 }[unit as 'ms' | 's' | 'm'];
}
