/*
 * Mutants: bugs that can be switched on, to test that `etcdsim check` finds them. `source` cites the rule that a mutant breaks,
 * `property` is the expected violation, and `withRules` replaces rules of the simulated Raft library.
 */
import { Inflights } from '../../model/raft/tracker/inflights.ts';
import { type Mutant, withRules } from './mutant.ts';

class LeakyInflights extends Inflights {
  override reset(): void {
    const { bytes } = this;
    super.reset();
    this.bytes = bytes;
  }
}

/** Seeded bugs in how Raft keeps track of writes and messages in flight. They need settings that etcd does not use. */
export const bookkeepingMutants: readonly Mutant[] = [
  {
    name: 'async-write-aba',
    source: 'etcd-io/raft, newStorageAppendRespMsg: a write of an earlier term may have been overwritten since',
    property: 'State Machine Safety',
    overrides: withRules({ trustsStoredWrite: () => true }),
  },
  {
    name: 'inflight-bytes-leak',
    source: 'etcd-io/raft commit e419ba5: a reset of the in-flight window also resets its bytes',
    property: 'Every Member Catches Up',
    overrides: withRules({ newInflights: (maxMessages, maxBytes) => new LeakyInflights(maxMessages, maxBytes) }),
  },
];
