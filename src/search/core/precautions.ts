interface Precaution {
  /** What the test harness does. */
  readonly measure: string;
  /** What goes wrong without the measure. */
  readonly fault: string;
}

/**
 * The workarounds (*precautions*) with which the test harness of `etcdsim check` avoids known bugs in etcd-io/raft. `check
 * --without NAME` switches one off, and examples/precautions/NAME.json is a counterexample that then fails.
 */
export const PRECAUTIONS = {
  'store-term-first': {
    measure: 'with asynchronous writes, sends MsgVote only once its term is stored',
    fault: 'a member leads the same term twice, and logs diverge',
  },
  'hold-single-voter-reads': {
    measure: 'gives a single voter no reads until it has committed in its term',
    fault: 'a stale read after a restart',
  },
  'hold-removed-leader-reads': {
    measure: 'gives no reads to a removed leader if only one voter is left',
    fault: 'a stale read',
  },
  'stop-removed-leader': {
    measure: 'restarts a leader that is no longer a voter, before it expects progress',
    fault: 'the leader drops all proposals, and its heartbeats prevent an election',
  },
  'leave-joint-first': {
    measure: 'leaves a joint configuration before it expects reads',
    fault: 'a joint configuration of one member never answers them',
  },
  'plain-empty-change': {
    measure: 'proposes an empty change only with the automatic transition',
    fault: 'a panic when it is applied in a joint configuration',
  },
  'keep-one-voter': {
    measure: 'does not apply a change that removes all voters',
    fault: 'a panic',
  },
  'skip-overtaken-entries': {
    measure: 'does not apply entries once Raft has accepted a later snapshot',
    fault: "an old change is applied to the snapshot's configuration",
  },
  'send-current-snapshot': {
    measure: 'sends its current state in place of the stored snapshot, as etcd does',
    fault: 'a member that was added after that snapshot refuses it forever',
  },
  'store-commit-first': {
    measure: 'keeps a second membership change of a torn write only with a commit index that covers the first',
    fault: 'a member is elected by outdated voters, and committed writes are lost',
  },
} as const satisfies Record<string, Precaution>;

export type PrecautionName = keyof typeof PRECAUTIONS;
export const PRECAUTION_NAMES = Object.keys(PRECAUTIONS) as PrecautionName[];
