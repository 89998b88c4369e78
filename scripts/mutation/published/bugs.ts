// The published bugs that ../published-bugs.ts imitates. A bug is either a `variant`, or `edits` of the bundled program: pairs of a
// pattern and its replacement. The imitations are model-labelled.
//
// The search was improved until it found the first group. The `isHeldOut` ones were chosen before that, and never used for it.

import type { Variant } from '../../../src/index.ts';
import * as variants from './variants.ts';

export type ProgramEdit = readonly [pattern: RegExp, replacement: string];

export interface PublishedBug {
  readonly name: string;
  readonly imitates: string;
  readonly isHeldOut?: boolean;
  readonly variant?: (hasBug: boolean) => Variant;
  readonly edits?: readonly ProgramEdit[];
  /** The faults that the search leaves out. */
  readonly withoutFaults?: readonly string[];
}

/** The installation of a snapshot takes the backend's lock for ever, if the condition holds. */
const snapshotDeadlocks = (condition: string): readonly ProgramEdit[] => [
  [/\*takeOverDatabase\(\) \{/, `$& if (${condition}) this.parts.backend.hold(() => {});`],
];

/** A defragmentation commits the pending writes without the applied index, so after a crash they are applied again. */
const APPLIES_TWICE: readonly ProgramEdit[] = [
  [
    /if \(isNew\)\s+file\.appliedIndex = entry\.index;/,
    `$&
    if (isNew) (this.parts.backend.uncommitted ??= []).push(entry);
    else if (file.twice?.at(-1).index === entry.index) for (const { data } of file.twice) this.execute(data);`,
  ],
  [
    /this\.afterCommit = then;/,
    `$&
    this.parts.file.unindexed = this.isDefragmenting ? (this.uncommitted ?? this.parts.file.unindexed) : undefined;
    this.uncommitted = this.isDefragmenting = undefined;`,
  ],
  [/function\* defragment[$\d]*\([\s\S]*?backend\.hold\(done\)\);/, '$& backend.isDefragmenting = true;'],
  [
    /this\.file\.endReads\(\);/,
    `$&
    if (this.file.unindexed && !this.condition.isShutDown) this.file.twice ??= this.file.unindexed;
    this.file.unindexed = undefined;`,
  ],
];

export const BUGS: readonly PublishedBug[] = [
  { name: 'non-voter-refuses-votes', imitates: 'etcd 10998', variant: variants.nonVoterRefusesVotes },
  { name: 'stranger-gets-no-vote', imitates: 'hashicorp/raft 526, loosely', variant: variants.strangerGetsNoVote },
  { name: 'three-confirm', imitates: 'a read quorum that is too small for six voters', variant: variants.threeConfirm },
  // Clock drift breaks every lease.
  { name: 'lease-resumes', imitates: 'raft-rs 234', variant: variants.leaseResumes, withoutFaults: ['clock-drift'] },
  {
    name: 'lease-before-first-commit',
    imitates: 'Nebula 1756',
    variant: variants.leaseBeforeFirstCommit,
    withoutFaults: ['clock-drift'],
  },
  {
    name: 'restore-meets-compaction',
    imitates: 'etcd 11817',
    edits: snapshotDeadlocks('this.parts.compactor.isRunning'),
  },
  {
    name: 'snapshot-brings-compaction',
    imitates: 'etcd 10076',
    edits: snapshotDeadlocks('this.current.snapshot.data?.file.isCompacting'),
  },
  {
    name: 'refused-snapshot-stays',
    imitates: 'Camunda 10183',
    edits: [
      [
        /const restored = restoreSnapshot\(raft, snapshot\);/,
        'if (raft.hasRefused && snapshot.index > raft.log.committed) return; $& if (!restored) raft.hasRefused = true;',
      ],
    ],
  },
  {
    name: 'promoted-learner-stays',
    imitates: 'd-engine 212',
    edits: [
      [/this\.parts\.roster\.isLearner(?= && !isForLearners)/, '($& || this.parts.roster.wasPromoted)'],
      [
        /publishIfChanged\(before\) \{/,
        '$& if (before === "learner" && this.standing === "voter") this.wasPromoted = true;',
      ],
    ],
  },
  { name: 'defragmentation-applies-twice', imitates: 'etcd 14730', edits: APPLIES_TWICE },

  {
    name: 'former-leader-gets-no-pre-vote',
    imitates: 'hashicorp/raft 605',
    isHeldOut: true,
    variant: variants.formerLeaderGetsNoPreVote,
  },
  {
    name: 'old-responses-confirm-reads',
    imitates: 'rabbitmq/ra 340, loosely',
    isHeldOut: true,
    variant: variants.oldResponsesConfirmReads,
  },
  { name: 'own-vote-forgotten', imitates: 'Nebula 3415', isHeldOut: true, edits: [[/raft\.vote = raft\.id;/, '']] },
  {
    name: 'sole-voter-ignores-learner',
    imitates: 'etcd 10589',
    isHeldOut: true,
    edits: [
      [
        /function leaderReadIndex\(raft, request\) \{/,
        '$& if (raft.tracker.isSingleton && request.from && request.from !== raft.id) return;',
      ],
    ],
  },
];
