/* Numbers as a person would say them. */

/** `3,029`. */
export function countText(count: number): string {
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ',');
}

const SMALL = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten', 'eleven', 'twelve'];

/** A count inside a sentence: `no`, `seven`, `31`. */
export function countWord(count: number): string {
  return count === 20 ? 'twenty' : (SMALL[count] ?? countText(count));
}

/** `one request`, `31 requests`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${countWord(count)} ${count === 1 ? one : many}`;
}

/** Like `counted`, but always with digits: `1 request`, `7 requests`. */
export function countedInDigits(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** `once`, `twice`, `three times`. */
export function timesText(count: number): string {
  return count === 1 ? 'once' : count === 2 ? 'twice' : `${countWord(count)} times`;
}

/** `45 %`, `2.3 %`: two digits are more than anybody needs. */
export function percentText(share: number): string {
  return `${Number((share * 100).toPrecision(2))} %`;
}

/** `12 KiB`, `500 MB`; rounded up. */
export function sizeText(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1024)} KiB` : `${Math.ceil(bytes / 1e6)} MB`;
}

/** One decimal, unless it is 0. */
export function trimmed(value: number): string {
  return value.toFixed(1).replace(/\.0$/, '');
}

/** Keeps numbers and their units on one line. */
export function unbroken(text: string): string {
  return text.replace(/(\d) (?=(?:ms|s|min|%)\b|%)/g, '$1\u00a0');
}

/** The size of a database: `17 MB`, `4.3 GB`. */
export function roughSize(bytes: number): string {
  return bytes < 999_500_000 ? `${Math.max(1, Math.round(bytes / 1e6))} MB` : `${trimmed(bytes / 1e9)} GB`;
}

/**
 * The unit in which to show values up to `largest`: `MB/s` for millions of `bytes/s`. Units other than bytes stay as they are.
 *
 * @returns the unit, and the `size` by which to divide the values
 */
export function readableUnit(unit: string, largest: number): { readonly unit: string; readonly size: number } {
  const prefixes = ['k', 'M', 'G', 'T'].filter((_, i) => unit.startsWith('bytes') && largest >= 1000 ** (i + 1));
  return {
    unit: unit.replace('bytes', prefixes.length === 0 ? 'bytes' : `${prefixes.at(-1)}B`),
    size: 1000 ** prefixes.length,
  };
}

/** ` in two of five runs`, to follow a statement that does not hold for all runs; otherwise empty. */
export function inSomeRuns(runs: number, allRuns: number): string {
  return runs === allRuns ? '' : ` in ${countWord(runs)} of ${counted(allRuns, 'run')}`;
}
