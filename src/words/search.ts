/*
 * Finds settings, faults or metrics by the words that a user guesses.
 *
 * Example: `quota` finds `cluster.raft.quota-backend-bytes` by its name, and `bandwidth` the settings whose help text says "bit rate".
 */

/** What an entry is found by. */
export interface SearchTexts {
  readonly name: string;
  readonly help: string;
}

/** What people call things that have another name here. */
const SYNONYMS: ReadonlyMap<string, readonly string[]> = new Map([
  ['bandwidth', ['bit rate']],
  ['region', ['zone']],
  ['datacenter', ['zone']],
  ['site', ['zone']],
  ['qps', ['workload rate', 'throughput']],
  ['rps', ['workload rate', 'throughput']],
  ['concurrency', ['workload clients']],
  ['payload', ['value size']],
  ['db', ['database', 'prefill']],
  ['database', ['prefill']],
  ['election', ['leader changes']],
  ['hang', ['pause']],
  ['freeze', ['pause']],
  ['isolate', ['partition']],
  ['downtime', ['no writes']],
  ['outage', ['no writes']],
  ['unavailability', ['no writes']],
  ['availability', ['no writes']],
  ['failover', ['new leader']],
  ['failure', ['failed', 'errors']],
  ['p50', ['median']],
]);

/** `electionTimeout` and `election_timeout` are both `election`, `timeout`. */
function wordsOf(text: string): readonly string[] {
  return (
    text
      .replace(/([a-z]{2})([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  );
}

/** The entries that have all words of the query, each at the start of a word. Matches by name alone come first. */
export function search<Entry>(
  query: string,
  entries: readonly Entry[],
  textsOf: (entry: Entry) => SearchTexts,
): Entry[] {
  const wanted = wordsOf(query).map((word) => {
    const singular = word.replace(/(?<=...)s$/, '');
    return [singular, ...(SYNONYMS.get(singular) ?? [])];
  });
  if (wanted.length === 0) return [];
  const hasAllWords = (text: string): boolean => {
    const words = ` ${wordsOf(text).join(' ')} ${text.toLowerCase()}`;
    return wanted.every((forms) => forms.some((form) => words.includes(` ${form}`)));
  };

  const byName: Entry[] = [];
  const byHelp: Entry[] = [];
  for (const entry of entries) {
    const { name, help } = textsOf(entry);
    if (hasAllWords(name)) byName.push(entry);
    else if (hasAllWords(`${name} ${help}`)) byHelp.push(entry);
  }
  return [...byName, ...byHelp];
}
