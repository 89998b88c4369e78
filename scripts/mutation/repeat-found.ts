// Checks that the search of `etcdsim check` still finds the mechanical changes that it found in the last full measurement.
//
// The *journal* has one row for each change of that measurement. A change is *lost* if the journal lists it as found, but its search
// now ends in any other way. A change is *gone* if its line of the model has been edited since, so that it cannot be made any more.
// A *known loss* is a change whose search is expected to pass (known-losses.ts).

interface Outcome {
  readonly result: string;
  /** The run of any violation. */
  readonly run?: number;
}

interface RepeatOptions<Change> {
  /** Every change that can be made to the present source. */
  readonly changes: readonly Change[];
  /** Makes a change, and runs a default search. */
  readonly search: (change: Change) => Promise<Outcome>;
  /** The reason for each known loss, by id. */
  readonly knownLosses: Readonly<Record<string, string>>;
  readonly print: (line: string) => void;
}

/** The ids of the changes by outcome, and in `surprises` a sentence for each outcome that was not expected. */
type Repetition = Record<'found' | 'lost' | 'gone' | 'surprises', string[]>;

/** @param rows the rows of the journal to repeat */
export async function repeatFound<Change extends { readonly id: string }>(
  rows: readonly { readonly id: string; readonly result: string }[],
  { changes, search, knownLosses, print }: RepeatOptions<Change>,
): Promise<Repetition> {
  const ids = rows.filter(({ result }) => result === 'found').map(({ id }) => id);
  const outcomes: Repetition = { found: [], lost: [], gone: [], surprises: [] };
  for (const [i, id] of ids.entries()) {
    const change = changes.find((each) => each.id === id);
    const outcome: Outcome = change === undefined ? { result: 'gone' } : await search(change);
    // A panic in one of the first runs counts as a crash in the journal. Here it only means that the search finds the change sooner.
    const result = outcome.run === undefined ? outcome.result : 'found';
    print(`${i + 1}/${ids.length} ${id} ${result}`);
    // A crash is no find, since a broken build makes every search crash.
    outcomes[result === 'found' || result === 'gone' ? result : 'lost'].push(id);
    const expected = id in knownLosses ? 'survived' : 'found';
    if (result !== expected && result !== 'gone')
      outcomes.surprises.push(`${id}: expected "${expected}", got "${result}"`);
  }
  return outcomes;
}
