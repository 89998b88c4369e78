import type { KeyValue } from '../../api/index.ts';

/** Two halves of 32 bits, computed separately. */
export interface HashState {
  readonly high: number;
  readonly low: number;
}

/** FNV-1a's offset basis and prime. The second half has other constants, so that the two hardly ever collide together. */
const START: HashState = { high: 0x811c9dc5 | 0, low: 0x1b873593 };
const HIGH_PRIME = 0x01000193;
const LOW_PRIME = 0x85ebca6b;

/** A running hash of all writes. It is equal on two members only if both applied the same writes in the same order. */
export class RevisionHash {
  private high: number;
  private low: number;

  constructor(state: HashState = START) {
    this.high = state.high;
    this.low = state.low;
  }

  /** Adds one write to the hash. */
  fold(kv: KeyValue): void {
    this.mixNumber(kv.modRevision);
    this.mixNumber(kv.version);
    this.mixNumber(kv.leaseId);
    this.mixText(kv.key);
    this.mixText(kv.value.text);
  }

  get state(): HashState {
    return { high: this.high, low: this.low };
  }

  /** The hash as a whole number of 53 bits. */
  get value(): number {
    return (this.high >>> 0) * 0x200000 + (this.low >>> 11);
  }

  /** Mixes a number in as two 32-bit words, because lease ids have more than 32 bits. */
  private mixNumber(value: number): void {
    this.mixWord(value | 0);
    this.mixWord(Math.floor(value / 0x100000000) | 0);
  }

  private mixText(text: string): void {
    // The length first, so that 'ab' + 'c' and 'a' + 'bc' differ.
    this.mixWord(text.length);
    for (let i = 0; i < text.length; i++) this.mixWord(text.charCodeAt(i));
  }

  private mixWord(word: number): void {
    this.high = Math.imul(this.high ^ word, HIGH_PRIME);
    const low = Math.imul(this.low ^ word, LOW_PRIME);
    // A multiplication carries bits upwards only; the shift brings them back down.
    this.low = low ^ (low >>> 15);
  }
}
