/** Rows of numbers, stored column by column. Unknown values are NaN. */
export type Columns<Name extends string> = Readonly<Record<Name, Float64Array>>;

/** Enough for runs of many million events. A longer recording would exhaust the memory of the browser that shows it. */
const MAX_ROWS = 2 ** 22;

/** Columns that grow as rows are added. */
export class GrowingColumns<const Name extends string> {
  length = 0;
  /** The arrays have spare capacity beyond `length`. Growing replaces them, so read this field again after `add`. */
  columns: Record<Name, Float64Array>;
  private capacity = 256;
  private readonly names: readonly Name[];

  constructor(names: readonly Name[]) {
    this.names = names;
    this.columns = this.byName(() => new Float64Array(this.capacity).fill(Number.NaN));
  }

  /** Adds a row of unknown values. @returns its number, from 0 */
  add(): number {
    if (this.length === this.capacity) this.grow();
    return this.length++;
  }

  /** The columns without spare room. */
  finished(): Columns<Name> {
    return this.byName((name) => this.columns[name].slice(0, this.length));
  }

  private grow(): void {
    if (this.capacity === MAX_ROWS) throw new Error('This run is too long to be shown. Let it end earlier.');
    this.capacity *= 2;
    this.columns = this.byName((name) => {
      const larger = new Float64Array(this.capacity).fill(Number.NaN, this.length);
      larger.set(this.columns[name]);
      return larger;
    });
  }

  private byName(of: (name: Name) => Float64Array): Record<Name, Float64Array> {
    return Object.fromEntries(this.names.map((name) => [name, of(name)])) as Record<Name, Float64Array>;
  }
}

/** Interns strings, or other values, in the order of their first use, so that a column can hold them. */
export class StringTable<Word = string> {
  readonly list: Word[] = [];
  private readonly numbers = new Map<Word, number>();

  numberOf(word: Word): number {
    let number = this.numbers.get(word);
    if (number === undefined) {
      number = this.list.length;
      this.list.push(word);
      this.numbers.set(word, number);
    }
    return number;
  }
}
