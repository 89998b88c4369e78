// The events that a run publishes. Kinds and fields are read from the types in src/model/; their meanings are defined here.

import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { markdownTable } from './results.ts';

const FILE = fileURLToPath(new URL('../../src/model/observations.ts', import.meta.url));

/** When each kind of event happens. */
const MEANINGS: Readonly<Record<string, string>> = {
  started: "The member's process started. `term`, `commitIndex` and `appliedIndex` are the values on its disk.",
  crashed: "The member's process died.",
  campaigned: 'The member requested votes or, with `preVote`, pre-votes.',
  'became-leader': 'The member won the election of `term`.',
  'stepped-down': 'The member stopped leading.',
  'leader-changed': 'The member learnt of a new leader, or no longer knows of any leader.',
  'start-delayed': 'The member is added as the second voter, and starts late.',
  'became-learner': 'The member joined as a learner.',
  'became-voter': 'The learner was promoted to a voter.',
  'voters-miscounted':
    'The member applied an old membership change after a later snapshot, as etcd does, and now has the wrong voters.',
  'commits-deferred': 'A variant keeps the leader from committing.',
  'commits-resumed': 'The leader commits again.',
  'out-of-memory': 'The member reached its memory limit, and was killed.',
  'database-full': "The member's database reached its quota, so all members now refuse writes.",

  'term-changed': 'The member entered a later term.',
  'vote-stored': 'The term and the vote were written to disk. `candidate` is undefined if there was no vote.',
  'entries-stored': 'Log entries were written to disk. They replace any entries at or after their first index.',
  'snapshot-stored': 'A snapshot replaced the log on disk.',
  committed: 'The commit index advanced to `index`. `entryTerm` is the term of that entry.',
  applied: 'One log entry was applied to the key-value store.',
  'snapshot-applied': 'A snapshot replaced the key-value store.',
  configured: 'A new set of voters took effect: the one in the entry at `index`, or the initial one (0).',
  acknowledged: 'The member is about to tell the client that the write in this entry succeeded.',
  hashed: 'A write was applied. `hash` is the resulting hash of the store.',
  'lease-checkpointed': 'The log recorded how many seconds a lease has left. 0 means the full TTL.',
  'expired-leases-restarted': 'A leader restarted these expired leases, whose revocation may be in flight.',
  'lease-renewed': 'A leader renewed a lease. A `ttlSec` of 0 means that it did not find the lease.',
  'leases-expired-in-pause':
    'A leader that was paused, or deposed during a write, is revoking these leases without checking for a quorum.',
  'lease-started': 'A new leader restarted a lease with `givenSec` of its `ttlSec` left.',

  'message-sent':
    'The member sent the message, or tried to. Raft created it at `queuedUs`, while processing the message `causeId`, if any.',
  'message-received': 'The member began to process the message, which had arrived at `arrivedUs`.',
  'message-dropped': 'The message from `member` was lost.',

  'disk-written': 'A write reached the disk. It was requested at `askedUs`, and the disk started it at `begunUs`.',

  'operation-ended': 'A request ended, with a response or an error.',
  'hedge-sent': 'A client sent an extra copy of a read.',
  'hedge-won': 'An extra copy of a read was the first to get a response.',
  'program-panicked': 'A balancer crashed its client program.',

  'request-issued': 'A client issued a request.',
  'request-sent':
    'The balancer chose a member, and the request was sent to it. `isHedge` marks an extra copy of a read.',
  'request-attempt-failed': 'The client got an error for its attempt at this member, and may try again.',
  'request-received': 'The request reached the member, and is waiting for the CPU.',
  'request-begun': 'The member began to process the request.',
  'request-proposed': 'The member proposed the write to Raft. The log entry has the same `sequence`.',
  'request-round-begun': 'The member began the ReadIndex round that serves the read.',
  'request-confirmed': 'That round got its read index. The read waits until the entry at `index` is applied.',
  'request-executed': 'The member applied the write, or read the data, and is about to respond.',
  'request-ended': 'The client received the response, or gave up.',

  'raft-started': 'Raft started from its stored state.',
  'raft-became': 'The member entered a new role or term.',
  'raft-appending': 'The leader is about to append this entry.',
  'raft-overwrote': "A follower replaced its entries from this index on with the leader's.",
  'raft-commit-checked': 'The leader checked which entries it may commit.',
  'raft-configuring': 'The voters are about to change. `change` is the latest committed membership change.',
  'raft-queued': 'A message was queued. `match` is the last entry that its receiver is known to have.',
  'raft-stepping':
    'A message is about to be processed. With `leaseHeld`, it is a vote request that will be ignored, because a leader is alive.',
  'raft-stepped': 'The message has been processed.',
  'raft-readied': 'Raft handed out a batch of work (a Ready): entries to store and apply, messages to send.',
  'raft-stored': 'The entries and the vote of that batch are on disk.',

  'timer-set':
    'The member will start an election at `endsUs` unless it hears something first. A leader has no `endsUs`.',

  'fault-struck':
    'A fault was injected. `index` is its position in the scenario, and `effect` is its [declared effect](../guides/plug-ins.md#the-effect-of-a-fault).',
  'fault-ended': 'A fault ended.',
  'fault-missed': 'A fault had no target, for example because there was no leader.',
  'operation-refused': 'etcd refused an admin operation. `error` is the error that it returned.',
  'cluster-upgraded': 'All members run a newer release, so the cluster version was raised.',
  'all-healed': 'Every fault that can be healed was healed.',

  'cpu-used': 'Ten times per second. `busyUs` is the CPU time that the member used since the previous event.',

  'milestone-reached': 'The workload reached a milestone, such as `readyz` during control-plane start-up.',
  'component-began': 'A controller manager or a scheduler acquired the lease, and began to work.',
  'component-lost-lease':
    'A controller manager or a scheduler could not renew its lease in time, and its process ended.',
  'component-stopped': 'A controller manager or a scheduler exited or lost power while it held the lease.',

  'api-call-sent': 'A user, a kubelet or a controller made a call. `apiserver` counts from 0.',
  'api-call-ended': 'The caller received the response, or gave up. If the call failed, `failure` is the cause.',
};

/** One table per topic, with a line per kind of event: when it happens, and its fields. */
export function observationsTable(): string {
  const options = { strict: true, module: ts.ModuleKind.NodeNext, types: [], lib: ['lib.es5.d.ts'] };
  const program = ts.createProgram([FILE], options);
  const checker = program.getTypeChecker();
  const interfaces = program.getSourceFile(FILE)!.statements.filter(ts.isInterfaceDeclaration);
  const topics = interfaces.find(({ name }) => name.text === 'Topics')!;
  const unseen = new Set(Object.keys(MEANINGS));
  const sections = topics.members.filter(ts.isPropertySignature).map((topic) => {
    const type = checker.getTypeAtLocation(topic.type!);
    const events = type.isUnion() ? type.types : [type];
    const fieldsOf = (event: ts.Type): string[] =>
      event.getProperties().flatMap(({ name }) => (name === 'kind' ? [] : [name]));
    const shared = fieldsOf(events[0]!).filter((name) => events.every((event) => event.getProperty(name)));
    const rows = events.map((event) => {
      const kindType = checker.getTypeOfSymbol(event.getProperty('kind')!);
      const kind = kindType.isStringLiteral() ? kindType.value : checker.typeToString(kindType);
      if (!unseen.delete(kind))
        throw new Error(`scripts/docs/observations.ts lacks the meaning of the event "${kind}"`);
      const own = fieldsOf(event).filter((field) => !shared.includes(field));
      return [code([kind]), MEANINGS[kind]!, code(own)];
    });
    const summary = ts.getJSDocCommentsAndTags(topic)[0]!.comment;
    const table = markdownTable(['kind', 'when', 'other fields'], rows);
    return `## \`${topic.name.getText()}\`\n\n${summary} Common fields: ${code(shared)}.\n\n${table}`;
  });
  if (unseen.size > 0)
    throw new Error(`scripts/docs/observations.ts explains events that do not exist: ${[...unseen]}`);
  return sections.join('\n\n');
}

const code = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');
