/*
 * Builds driver/raft as a contributor does, with a `replace` line that names a changed copy of etcd-io/raft. One build has all of
 * the changes below, and an environment variable says which of them are switched on.
 */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildGoProgram, go } from '../../go-programs.ts';

/** In raft.go, `find` occurs once, and becomes `put`. There `$&` stands for what was found, and `ON` for the change's switch. */
interface Edit {
  readonly find: string;
  readonly put: string;
}

const TICK = 'func (r *raft) tickElection() {';

const CHANGES = {
  /** Undoes the fix of etcd issue 7331: a new leader confirms reads before it has committed in its term. */
  'stale-read': [{ find: 'func (r *raft) committedEntryInCurrentTerm() bool {', put: '$& if ON { return true };' }],
  /** Undoes etcd-io/raft f1f74e0: a member campaigns although it has a pending snapshot. */
  panic: [{ find: '!r.raftLog.hasNextOrInProgressSnapshot()', put: '(ON || $&)' }],
  /** Harmless: after a commit, a peer gets no empty MsgApp unless that can raise its commit index. */
  optimisation: [
    {
      find: 'releasePendingReadIndexMessages(r)\n',
      put: `$& if ON {
        r.trk.Visit(func(id uint64, peer *tracker.Progress) {
          if id != r.id { r.maybeSendAppend(id, peer.CanBumpCommit(r.raftLog.committed)) }
        })
      } else {`,
    },
    { find: '} else if r.id != m.GetFrom() && pr.CanBumpCommit(', put: '}$&' },
  ],
  /** A fix: a single voter holds a read back until it has committed in its term. */
  'single-voter-fix': [
    { find: 'if r.trk.IsSingleton() {', put: 'if r.trk.IsSingleton() && (!ON || r.committedEntryInCurrentTerm()) {' },
    {
      find: 'func sendMsgReadIndexResponse(r *raft, m *pb.Message) {',
      put: '$& if ON && r.trk.IsSingleton() { _ = stepLeader(r, m); return };',
    },
  ],
  /** A heartbeat has the leader's commit index, whatever the peer has stored. */
  'eager-heartbeat': [
    { find: 'min(pr.Match, r.raftLog.committed)', put: '$&; if ON { commit = r.raftLog.committed }' },
  ],
  /** A leader sends no heartbeats. */
  'no-heartbeat': [{ find: 'func (r *raft) bcastHeartbeat() {', put: '$& if ON { return };' }],
  /** Each vote request has a context that the protocol cannot express, and its receiver insists on it. */
  'own-context': [
    {
      find: 'func (r *raft) send(m *pb.Message) {',
      put: '$& if ON && m.GetType() == pb.MsgVote && m.Context == nil { m.Context = []byte("own") };',
    },
    {
      find: 'func (r *raft) Step(m *pb.Message) error {',
      put: `$& if ON && m.GetType() == pb.MsgVote && len(m.Context) == 8 { panic("the context was lost") };`,
    },
  ],
  'nil-pointer': [{ find: TICK, put: '$& if ON { r.trk.Progress[99].Next++ };' }],
  'endless-loop': [{ find: TICK, put: '$& for ON {};' }],
  exit: [{ find: TICK, put: '$& if ON { exit(7) };' }],
  print: [{ find: 'func newRaft(c *Config) *raft {', put: '$& if ON { fmt.Println() };' }],
} satisfies Record<string, readonly Edit[]>;

export type Change = keyof typeof CHANGES;

const SWITCHES = `package raft

import ("os"; "slices"; "strings")

var changes, exit = strings.Fields(os.Getenv("RAFT_CHANGES")), os.Exit

func isOn(change string) bool { return slices.Contains(changes, change) }
`;

/** @returns a function that gives the path of a program with some of the changes */
export function buildChangedLibrary(folder: string): (...changes: Change[]) => string {
  const copy = join(folder, 'raft');
  const library = go('driver/raft', 'list', '-m', '-f', '{{.Dir}}', 'go.etcd.io/raft/v3');
  for (const name of readdirSync(library, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(go|mod)$/.test(name)) continue;
    const code = readFileSync(join(library, name), 'utf8');
    mkdirSync(dirname(join(copy, name)), { recursive: true });
    writeFileSync(join(copy, name), name === 'raft.go' ? withAllChanges(code) : code);
  }
  writeFileSync(join(copy, 'switches.go'), SWITCHES);

  for (const name of ['go.mod', 'go.sum']) writeFileSync(join(folder, name), readFileSync(`driver/raft/${name}`));
  const modFile = `-modfile=${join(folder, 'go.mod')}`;
  go('driver/raft', 'mod', 'edit', modFile, `-replace=go.etcd.io/raft/v3=${copy}`);
  const program = buildGoProgram('driver/raft', folder, modFile);

  return (...changes) => {
    const script = join(folder, ['with', ...changes].join('-'));
    writeFileSync(script, `#!/bin/sh\nRAFT_CHANGES='${changes.join(' ')}' exec '${program}' "$@"\n`, { mode: 0o755 });
    return script;
  };
}

function withAllChanges(original: string): string {
  let code = original;
  for (const [change, edits] of Object.entries(CHANGES)) {
    for (const { find, put } of edits) {
      if (code.split(find).length !== 2) throw new Error(`${change}: expected "${find}" once in raft.go`);
      code = code.replace(find, put.replaceAll('ON', `isOn("${change}")`));
    }
  }
  return code;
}
