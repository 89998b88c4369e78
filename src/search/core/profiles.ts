/*
 * The *profiles* of the random walk with which `etcdsim check` tests Raft alone (random-walk.ts). Each profile describes one
 * kind of run by its *moves*, of which the walk keeps picking one by weight, and its *reactions*, which may directly follow an
 * event at a member.
 */

import type { RandomWalk, WalkProfile } from './random-walk.ts';

// A move is [weights, action], and a reaction is [trigger, chances out of 8, action]. Each run draws one number from each list,
// so [0, 0, 4] switches its action off in two runs of three.
//
// Example: ['elected', [0, 4], (walk) => walk.partition()] means that in half of the runs, a partition follows 4 of 8
// elections. The trigger 'progressed' fires when a member wins an election, or is the first to apply an entry.

/**
 * Everything can happen, but most moves are off in most runs, so that they do not suppress each other's effects.
 * Source: Groce et al., "Swarm testing", ISSTA 2012.
 */
const ANYTHING: WalkProfile = {
  moves: [
    // The network. `takeFrom` removes a random message from a list, so the message is lost unless it is passed on.
    [[20, 40, 80], (walk) => walk.deliver(walk.inFlight.shift())],
    [[0, 0, 8], (walk) => walk.deliver(walk.takeFrom(walk.inFlight))],
    [[0, 2, 8], (walk) => walk.takeFrom(walk.inFlight)],
    [[0, 0, 4], (walk) => walk.delay(walk.takeFrom(walk.inFlight))],
    [[0, 0, 4], (walk) => walk.delay(walk.inFlight[0])],
    [[1, 3], (walk) => walk.deliver(walk.takeFrom(walk.delayed))],
    [[0, 1, 3], (walk) => walk.partition()],
    [[0, 0, 1], (walk) => walk.isolate(walk.leader())],
    [[0, 0, 1], (walk) => walk.cluster.act('unreachable', walk.leader(), walk.anyone())],
    // Time.
    [[0, 1, 2, 5], (walk) => walk.cluster.act('campaign', walk.anyone())],
    [[2, 8], (walk) => walk.timeOut(walk.anyone())],
    [[0, 2, 8], (walk) => walk.cluster.act('tick', walk.leader())],
    [[0, 0, 8], (walk) => walk.cluster.act('tick', walk.anyone())],
    [[0, 0, 3], (walk) => walk.cluster.act('forget-leader', walk.anyone())],
    // Clients and operators.
    [[0, 2, 8], (walk) => walk.cluster.act('propose', walk.mostlyLeader())],
    [[0, 0, 4], (walk) => walk.cluster.act('read', walk.mostlyLeader())],
    [[0, 0, 1], (walk) => walk.cluster.act('transfer', walk.mostlyLeader(), walk.anyone())],
    [[0, 0, 0, 1, 4], (walk) => walk.changeMembers()],
    // Storage.
    [[0, 0, 4], (walk) => walk.cluster.act('compact', walk.anyone())],
    [[0, 0, 4], (walk) => walk.stallDisk(walk.anyone())],
    [[0, 0, 0, 2], (walk) => walk.stallApply(walk.anyone())],
    [
      [0, 0, 1],
      (walk) => (walk.below(2) === 0 ? walk.cluster.act('crash', walk.anyone()) : walk.losePower(walk.anyone())),
    ],
    [[0, 0, 0, 1], (walk) => walk.rejoin()],
  ],
  reactions: [
    ['progressed', [0, 0, 4], (walk, node) => walk.isolate(node)],
    ['progressed', [0, 0, 2], (walk) => walk.partition()],
    ['progressed', [0, 0, 0, 2], (walk, node) => walk.losePower(node)],
    ['progressed', [0, 0, 6], (walk) => walk.cluster.act('read', walk.leader())],
    ['progressed', [0, 8], (walk) => walk.readAtDeposedLeader()],
    // Every member that lags then needs a snapshot, even one whose conflicting log is longer than that snapshot.
    ['progressed', [0, 0, 8], (walk, node) => walk.cluster.act('compact', node)],
  ],
  // The writes of entries, of a vote, and of a snapshot. The rarer a write is, the more often it is interrupted.
  tornWrites: [
    ['MsgApp', [0, 0, 0, 0, 0, 0, 0, 1]],
    ['MsgVote', [0, 0, 0, 0, 0, 2]],
    ['MsgSnap', [0, 4]],
  ],
};

/** Short terms on a good network, and stalls that last longer than a term. Asynchronous writes then outlive the state that they were made for. */
const SHORT_TERMS: WalkProfile['moves'] = [
  [[60], (walk) => walk.deliver(walk.inFlight.shift())],
  [[0, 10], (walk) => walk.deliver(walk.takeFrom(walk.inFlight))],
  [[1], (walk) => walk.deliver(walk.takeFrom(walk.delayed))],
  [[1], (walk) => walk.isolate(walk.leader())],
  [[30], (walk) => walk.timeOut(walk.anyone())],
  [[1], (walk) => walk.cluster.act('tick', walk.leader())],
  [[0, 0, 2], (walk) => walk.cluster.act('propose', walk.leader())],
  [[0, 0, 0, 1], (walk) => walk.cluster.act('read', walk.leader())],
  [[0, 0, 0, 0, 0, 1], (walk) => walk.changeMembers()],
  [[0, 0, 1], (walk) => walk.cluster.act('compact', walk.anyone())],
  [[0, 0, 2], (walk) => walk.cluster.act('write', walk.anyone())],
  [[4], (walk) => walk.endStall(walk.anyone(), { losesPower: false })],
];

/**
 * Rival leaders overwrite each other's entries at the `bridge`, a member that no partition cuts off. It learns late that its
 * writes are done.
 */
const SLOW_FOLLOWER: WalkProfile = {
  begin(walk) {
    const { nodes, settings } = walk.cluster;
    // The slow follower is a learner if there is one, since a learner's log decides no election.
    walk.bridge = nodes.slice(0, settings.voters + settings.learners).at(-1)!;
    walk.cluster.act('stall-acks', walk.bridge);
  },
  moves: SHORT_TERMS,
  reactions: [
    ['timing-out', [8], (walk) => walk.expireTimers()],
    ['elected', [5, 6], (walk, node) => walk.isolate(node)],
    ['elected', [0, 4], (walk, node) => walk.cluster.act('propose', node)],
    ['overwriting', [4], (walk, node) => node === walk.bridge && walk.cluster.act('stall-disk', node)],
    ['committed', [7], (walk, node) => node === walk.bridge && walk.cluster.act('ack', node)],
  ],
};

/** Members campaign and lead with a stalled disk, which often ends in a loss of power. */
const SLOW_LEADERS: WalkProfile = {
  moves: [...SHORT_TERMS, [[3, 6], (walk) => walk.endStall(walk.leader(), { losesPower: true })]],
  reactions: [
    ['timing-out', [8], (walk) => walk.expireTimers()],
    ['timing-out', [2, 6], (walk, node) => walk.cluster.act('stall-disk', node)],
    ['elected', [6], (walk) => walk.partition()],
    ['elected', [7], (walk, node) => walk.cluster.act('propose', node)],
    ['restarted', [7], (walk) => walk.reconnect()],
    ['restarted', [7], (walk, node) => walk.cluster.act('campaign', node)],
  ],
};

/** Many membership changes on a good network, while members lag in storing and applying them. */
const CHANGING_MEMBERS: WalkProfile = {
  moves: [
    [[60], (walk) => walk.deliver(walk.inFlight.shift())],
    [[0, 1, 2], (walk) => walk.partition()],
    [[8], (walk) => walk.timeOut(walk.anyone())],
    [[0, 1, 2], (walk) => walk.cluster.act('campaign', walk.mostlyLagging())],
    [[3], (walk) => walk.cluster.act('tick', walk.leader())],
    [[0, 2], (walk) => walk.cluster.act('propose', walk.leader())],
    [[0, 4, 8], (walk) => walk.cluster.act('read', walk.leader())],
    [[0, 6], (walk) => walk.changeMembers()],
    [[4], (walk) => walk.changeMembers({ keptVoters: 3 })],
    [[2, 8, 8], (walk) => walk.cluster.act('compact', walk.mostlyLeader())],
    [[4], (walk) => walk.cluster.act('unreachable', walk.leader(), walk.anyone())],
    [[8], (walk) => walk.catchUp(walk.anyone())],
    [[0, 2], (walk) => walk.stallApply(walk.anyone())],
    [[2], (walk) => walk.lagBehind(walk.anyone())],
    [[0, 2], (walk) => walk.losePower(walk.anyone())],
    [[0, 1], (walk) => walk.rejoin()],
  ],
  reactions: [
    ['timing-out', [0, 3], (walk, node) => walk.cluster.act('stall-disk', node)],
    ['progressed', [0, 4, 4], (walk, node) => walk.outrun(node)],
  ],
};

/** Requests go through all members, while leaders change and old messages of any type arrive again. */
const OLD_MESSAGES: WalkProfile = {
  moves: [
    ...SHORT_TERMS,
    [[1, 3], (walk) => walk.cluster.act('read', walk.anyone())],
    [[0, 1], (walk) => walk.cluster.act('propose', walk.anyone())],
    [[0, 0, 1], (walk) => walk.cluster.act('transfer', walk.anyone(), walk.anyone())],
    [[0, 0, 1], (walk) => walk.losePower(walk.anyone())],
    [[0, 4], (walk) => walk.deliver(walk.oldMessage())],
    [[0, 0, 1], (walk) => walk.repeatMessages(walk.anyone())],
  ],
  reactions: [
    ['timing-out', [8], (walk) => walk.expireTimers()],
    ['progressed', [2, 4], (walk) => walk.repeatMessages(walk.deposedLeader())],
  ],
};

/** Snapshots overtake entries or are overtaken, and arrive again. Their recipients have uncommitted entries, of this term or an earlier one. */
const LATE_SNAPSHOTS: WalkProfile = {
  lateTypes: ['MsgSnap', 'MsgTimeoutNow', 'MsgTimeoutNow'],
  moves: [
    ...SHORT_TERMS,
    [[3, 6], (walk) => walk.cluster.act('propose', walk.leader())],
    [[2, 6], (walk) => walk.repeatSnapshot(walk.anyone())],
    [[1, 3], (walk) => walk.sendSnapshots(walk.leader())],
    [[0, 3], (walk) => walk.takeFrom(walk.inFlight)],
    [[0, 1], (walk) => walk.partition()],
    [[0, 3], (walk) => walk.cluster.act('campaign', walk.anyone())],
    [[0, 1], (walk) => walk.stallApply(walk.anyone())],
    [[0, 0, 2], (walk) => walk.stallDisk(walk.anyone())],
    [[0, 0, 1], (walk) => walk.losePower(walk.anyone())],
  ],
  reactions: [
    ['timing-out', [8], (walk) => walk.expireTimers()],
    ['elected', [4, 8], (walk, node) => walk.overtakeFirstEntries(node)],
    ['elected', [0, 6], (walk, node) => walk.cluster.act('propose', node)],
    ['elected', [0, 3], (walk, node) => walk.isolate(node)],
    ['progressed', [1, 3], (walk, node) => walk.sendSnapshots(node)],
    ['overwriting', [4], (walk, node) => walk.repeatSnapshot(node)],
  ],
};

/** Leadership transfers overlap membership changes and each other, and their messages may come late. */
const TRANSFERS: WalkProfile = {
  begin: (walk) => walk.lagBehind(walk.anyone()),
  lateTypes: ['MsgTimeoutNow', 'MsgTimeoutNow', 'MsgTransferLeader'],
  moves: [
    [[120], (walk) => walk.deliver(walk.inFlight.shift())],
    [[1, 2], (walk) => walk.deliver(walk.takeFrom(walk.delayed))],
    [[0, 1], (walk) => walk.partition()],
    [[8], (walk) => walk.timeOut(walk.anyone())],
    [[2], (walk) => walk.cluster.act('tick', walk.leader())],
    [[0, 3], (walk) => walk.cluster.act('propose', walk.leader())],
    [[0, 0, 2], (walk) => walk.cluster.act('read', walk.anyone())],
    [[8, 16], (walk) => walk.changeMembers()],
    [[2, 4], (walk) => walk.cluster.act('transfer', walk.mostlyLeader(), walk.mostlyLagging())],
    // A transfer to the leader itself aborts the one in progress.
    [[4, 16], (walk) => walk.cluster.act('transfer', walk.leader(), walk.leader())],
    [[0, 1], (walk) => walk.lagBehind(walk.anyone())],
    [[0, 0, 2], (walk) => walk.cluster.act('compact', walk.mostlyLeader())],
  ],
  reactions: [['elected', [0, 4], (walk) => walk.partition()]],
};

/** Chooses the profile of a run. The walk's `seed` moves some of the runs that drew `ANYTHING` to a more specific profile. */
export function drawProfile(walk: RandomWalk, seed: number): WalkProfile {
  const profile = drawBySettings(walk);
  const { asyncWrites, voters } = walk.cluster.settings;
  if (profile !== ANYTHING || voters < 3) return profile;
  if (seed % 11 === 0) return OLD_MESSAGES;
  if (seed % 13 === 0) return LATE_SNAPSHOTS;
  // Only with asynchronous writes does a member go on voting and storing while it lags in applying.
  return seed % (asyncWrites ? 3 : 17) === 0 ? TRANSFERS : ANYTHING;
}

function drawBySettings(walk: RandomWalk): WalkProfile {
  const { asyncWrites, voters, learners } = walk.cluster.settings;
  // With one or two voters, the network can do little.
  const changesMembersOneIn = voters < 3 ? 2 : asyncWrites ? 5 : 12;
  if (walk.below(changesMembersOneIn) === 0) return CHANGING_MEMBERS;
  if (!asyncWrites || voters < 3) return ANYTHING;
  // Rivals need a quorum without one of them and without the slow follower.
  const hasRoomForRivals = learners > 0 || voters >= 5;
  if (hasRoomForRivals && walk.below(4) > 0) return SLOW_FOLLOWER;
  return walk.below(3) === 0 ? SLOW_LEADERS : ANYTHING;
}
