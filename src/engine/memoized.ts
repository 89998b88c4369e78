/** Remembers the results of a pure function for all runs of this thread. Only for a bounded set of texts, and results that nobody changes. */
export function memoized<Result extends object | string>(compute: (text: string) => Result): (text: string) => Result {
  const results = new Map<string, Result>();
  return (text) => results.getOrInsertComputed(text, compute);
}
