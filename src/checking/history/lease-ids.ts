/*
 * Reads lease ids without rounding. Those that etcd chooses have 63 bits, and JavaScript's numbers hold 53, so neighbours would merge.
 *
 * Each id with more than 15 digits gets an *alias*: a number that is exact, and keeps the order of the ids.
 */

const FIRST_ALIAS = 1e15;
/** A field that may hold a lease id, with a long number. This cannot match inside a text, where quotes are escaped. */
const LONG_FIELD = /("(?:leaseId|LeaseID|operand)"\s*:\s*)("?)(\d{16,20})\2(?=\s*[,}])/g;

export class LeaseIds {
  private readonly ids: readonly string[];
  private readonly aliases: ReadonlyMap<string, number>;

  /** @param texts all JSON of a history */
  constructor(texts: readonly string[]) {
    const ids = new Set(texts.flatMap((json) => Array.from(json.matchAll(LONG_FIELD), (match) => match[3]!)));
    this.ids = [...ids].sort((a, b) => Number(BigInt(a) - BigInt(b)));
    this.aliases = new Map(this.ids.map((id, i) => [id, FIRST_ALIAS + i]));
  }

  /** Like `JSON.parse`, but lease ids become numbers or aliases, even if they are written as texts. Fields that are null are left out. */
  parse(json: string): unknown {
    const { aliases } = this;
    return JSON.parse(
      json.replace(LONG_FIELD, '$1"$3"'),
      function (this: Record<string, unknown>, name, value: unknown) {
        if (value === null && !Array.isArray(this)) return undefined;
        const isId = name === 'leaseId' || name === 'LeaseID' || (name === 'operand' && this['target'] === 'lease');
        return isId && typeof value === 'string' && /^\d+$/.test(value) ? (aliases.get(value) ?? Number(value)) : value;
      },
    );
  }

  /** A message with the ids in place of their aliases. */
  restoreIn(message: string): string {
    return message.replace(/\b1\d{15}\b/g, (alias) => this.ids[Number(alias) - FIRST_ALIAS] ?? alias);
  }
}
