/*
 * A set of *traits*, the yes/no facts about a member by which the search of `etcdsim check` recognises rare states (traits.ts).
 *
 * A trait is identified by its index in `TRAIT_TEXTS`. There are more traits than the 32 bits of one mask, so the set has one mask
 * for Raft's traits, which come first, and one for the application's.
 */

import { RAFT_TRAIT_COUNT } from './traits.ts';

export class TraitSet {
  private raft: number;
  private application: number;

  constructor({ raftTraits, applicationTraits } = { raftTraits: 0, applicationTraits: 0 }) {
    this.raft = raftTraits;
    this.application = applicationTraits;
  }

  get isEmpty(): boolean {
    return (this.raft | this.application) === 0;
  }

  includesAll(other: TraitSet): boolean {
    return ((other.raft & ~this.raft) | (other.application & ~this.application)) === 0;
  }

  /** @returns whether the trait is new to the set */
  add(trait: number): boolean {
    const { raft, application } = this;
    if (trait < RAFT_TRAIT_COUNT) this.raft |= 1 << trait;
    else this.application |= 1 << (trait - RAFT_TRAIT_COUNT);
    return this.raft !== raft || this.application !== application;
  }

  /** Removes the trait with the lowest index, and returns it. The set must not be empty. */
  removeFirst(): number {
    const trait = firstTrait(this.raft, this.application);
    if (this.raft !== 0) this.raft &= this.raft - 1;
    else this.application &= this.application - 1;
    return trait;
  }

  /** Adds the first trait of `other` that this set lacks, and returns it. There must be such a trait. */
  addFirstMissing(other: TraitSet): number {
    const trait = firstTrait(other.raft & ~this.raft, other.application & ~this.application);
    this.add(trait);
    return trait;
  }
}

function firstTrait(raftMask: number, applicationMask: number): number {
  return raftMask !== 0 ? lowestBit(raftMask) : RAFT_TRAIT_COUNT + lowestBit(applicationMask);
}

function lowestBit(mask: number): number {
  return 31 - Math.clz32(mask & -mask);
}
