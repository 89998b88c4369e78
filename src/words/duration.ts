import { trimmed } from './number.ts';

/* Durations as a person would say them: rounded to what matters. */

/** `0.4 ms`, `44 ms`, `1.4 s`, `67 s`, `12 min`. */
export function durationText(us: number): string {
  const ms = us / 1000;
  if (ms < 9.95) return ms < 0.05 ? '0 ms' : `${trimmed(ms)} ms`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  const seconds = ms / 1000;
  if (seconds < 9.95) return `${trimmed(seconds)} s`;
  if (seconds < 179.5) return `${Math.round(seconds)} s`;
  // `3.5 min`, but `12 min`
  return `${seconds < 595 ? trimmed(seconds / 60) : Math.round(seconds / 60)} min`;
}

export function millisecondsText(ms: number): string {
  return durationText(ms * 1000);
}

/** A time of the run, since its workload began: `8 s`, `5.5 s`, `195 s`. */
export function clockText(us: number): string {
  return us < 1e5 ? `${trimmed(Math.max(0, us) / 1000)} ms` : `${trimmed(us / 1e6)} s`;
}

/** Two durations in one unit: `1.1 to 2.0 s`, `60 to 71 ms`; one alone if both read the same. */
export function durationRange(lowUs: number, highUs: number): string {
  const [low, high] = [durationText(lowUs), durationText(highUs)];
  if (low === high) return low;
  const [lowUnit, highUnit] = [unitOf(low), unitOf(high)];
  if (lowUnit !== highUnit) return `${low} to ${high}`;
  // Beside `1.1 s`, two seconds are `2.0 s`.
  const hasDecimal = low.includes('.') || high.includes('.');
  const number = (text: string): string => {
    const value = Number.parseFloat(text);
    return hasDecimal && value < 10 ? value.toFixed(1) : String(value);
  };
  return `${number(low)} to ${number(high)} ${highUnit}`;
}

function unitOf(text: string): string {
  return text.slice(text.lastIndexOf(' ') + 1);
}

/** `8s`, `2.9s`, `8123.457ms`: exact, as scenarios write it. */
export function exactDuration(us: number): string {
  return us >= 1_000_000 && us % 10_000 === 0 ? `${us / 1_000_000}s` : `${us / 1000}ms`;
}

/** How long ago, or how long something was watched: `60 s`, `90 min`, `30 h`, `12 days`. */
export function spanText(seconds: number): string {
  if (seconds < 300) return `${Math.round(seconds)} s`;
  if (seconds < 3 * 3600) return `${Math.round(seconds / 60)} min`;
  return seconds < 3 * 86_400 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}
