// @module-tag long
/*
 * Schedules in which `check` once reported a violation, because of a defect in the model or in the checker itself. Each has a
 * *situation*: the course of events that the defect needed. The test looks for a seed that reaches it, since a run that passes
 * without it would show nothing.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { type FinalSummary, judgeLiveness } from '../../src/checking/liveness.ts';
import { withDecisions } from '../../src/checking/mutants/mutant.ts';
import type { Simulator } from '../../src/engine/index.ts';
import { ETCD_ERRORS } from '../../src/model/api/index.ts';
import { Subconnection } from '../../src/model/client/subconnection.ts';
import type { Member, MemberOverrides } from '../../src/model/etcd/index.ts';
import { LeadershipCheck, type LeadershipCheckParts } from '../../src/model/etcd/leadership-check.ts';
import { type Answered, Maintenance } from '../../src/model/etcd/maintenance.ts';
import { MemberProcess } from '../../src/model/etcd/member-process.ts';
import { Turns } from '../../src/model/network/turns.ts';
import { Observations } from '../../src/model/observations.ts';
import type { Entry } from '../../src/model/raft/types.ts';
import { type Elector, exitsIfItCampaigns, someoneCanWin } from '../../src/search/electable.ts';
import { type AnySchedule, runAtItsLevel } from '../../src/search/levels.ts';
import { LivenessJudge } from '../../src/search/members/liveness-judge.ts';
import { POLL_INTERVAL_US } from '../../src/search/members/recovery.ts';
import { withSeedThat } from './seed-search.ts';

const FOLDER = new URL('./found/', import.meta.url);

type Situation = (schedule: AnySchedule) => boolean;

/** A situation that shows inside a method. `watch` has to call `original`, and returns whether this call was in the situation. */
function inMethod<Self>(
  prototype: object,
  name: string,
  watch: (self: Self, original: () => void, args: unknown[]) => boolean,
): Situation {
  return (schedule) => {
    const methods = prototype as Record<string, (...args: unknown[]) => unknown>;
    const method = methods[name]!;
    let isReached = false;
    const spy = vi.spyOn(methods, name).mockImplementation(function (this: Self, ...args) {
      let result: unknown;
      const original = (): void => {
        result = method.apply(this, args);
      };
      if (watch(this, original, args)) isReached = true;
      return result;
    });
    try {
      runAtItsLevel(schedule);
    } finally {
      spy.mockRestore();
    }
    return isReached;
  };
}

const asMutant = (overrides: MemberOverrides) => ({ name: 'observer', source: '', property: '', overrides });
const waitsOf = (schedule: AnySchedule) => runAtItsLevel(schedule).waits ?? [];

/** The attempts to clear the alarms that were answered. */
function disarmingsIn(schedule: AnySchedule) {
  const attempts: { tookUs: number; error: string | undefined }[] = [];
  const observed = inMethod<{ parts: { simulator: Simulator } }>(
    Maintenance.prototype,
    'disarm',
    ({ parts: { simulator } }, original, args) => {
      const [done, startUs] = [args[0] as Answered, simulator.nowUs];
      args[0] = (error?: string): void => {
        attempts.push({ tookUs: simulator.nowUs - startUs, error });
        done(error);
      };
      original();
      return false;
    },
  );
  observed(schedule);
  return attempts;
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  // A member would win, if it ever heard of the term of a removed voter.
  'a-rival-raises-the-term-of-a-removed-voter.json': (schedule) => {
    const members = runAtItsLevel(schedule).finalStates() as unknown as readonly Elector[];
    return someoneCanWin(members, true) && !someoneCanWin(members, false);
  },

  // The operator needs many of the checker's polls to clear the alarms.
  'disarming-overloads-a-slow-disk.json': (schedule) =>
    disarmingsIn(schedule).some(({ tookUs }) => tookUs > 10 * POLL_INTERVAL_US),

  'distant-followers-lose-power.json': (schedule) => waitsOf(schedule).some((wait) => wait.waitedUs > wait.limitUs),

  // The schedule has no watch, so a cancelled one is the checker's.
  'late-compaction-cancels-the-last-watch.json': (schedule) => {
    let isCanceled = false;
    const observer = withDecisions(() => ({
      watchResponses(response) {
        isCanceled ||= response.kind === 'watch-canceled' && response.compactRevision > 0;
        return [response];
      },
    }));
    runAtItsLevel(schedule, { mutant: asMutant(observer) });
    return isCanceled;
  },

  // A leader's check of its leadership ends when it leads a later term.
  'lease-revoked-after-reelection.json': (schedule) => {
    let isReached = false;
    const observed = inMethod<{ parts: LeadershipCheckParts }>(
      LeadershipCheck.prototype,
      'confirm',
      ({ parts: { raft } }, original, args) => {
        const [done, { term }] = [args[0] as (leads: boolean) => void, raft];
        args[0] = (leads: boolean): void => {
          isReached ||= raft.state === 'StateLeader' && raft.term > term;
          done(leads);
        };
        original();
        return false;
      },
    );
    observed(schedule);
    return isReached;
  },

  'only-a-removed-member-could-win.json': inMethod<{ parts: { cluster: { members: Member[] } } }>(
    LivenessJudge.prototype,
    'serveEveryClient',
    ({ parts }, original) => {
      original();
      const running = parts.cluster.members.filter(({ up }) => up);
      const staying = running.filter((member) => !exitsIfItCampaigns(member, running));
      const hasLeader = running.some(({ role }) => role === 'leader');
      return !hasLeader && someoneCanWin(running, false) && !someoneCanWin(running, false, staying);
    },
  ),

  'random-balancer-misses-the-quorum.json': (schedule) =>
    waitsOf(schedule).some(({ awaited }) => awaited === 'a response to every client'),

  // The member turns away a request of the operator.
  'refused-writes-crowd-out-the-operator.json': (schedule) =>
    disarmingsIn(schedule).some(({ error }) => error === ETCD_ERRORS.tooManyRequests.text),

  // The checker's own grant, the only one with a TTL of an hour, has to be repeated.
  'repeated-grants-overload-a-distant-follower.json': (schedule) => {
    const observations = new Observations();
    let grants = 0;
    observations.subscribe('requests', (event) => {
      if (event.kind === 'request-issued' && event.request.kind === 'lease-grant' && event.request.ttlSec === 3600)
        grants++;
    });
    runAtItsLevel(schedule, { observations });
    return grants > schedule.settings.voters;
  },

  // A member lacks an entry when the cluster is judged.
  'retries-are-committed-as-the-run-ends.json': inMethod<{ clusterSummary(): FinalSummary }>(
    LivenessJudge.prototype,
    'judgeCluster',
    (judge, original) => {
      original();
      const strictly = judgeLiveness({ ...judge.clusterSummary(), dueIndex: Number.POSITIVE_INFINITY }, 30e6);
      return strictly.some(({ property }) => property === 'Every Member Catches Up');
    },
  ),

  'second-snapshot-before-the-first-is-applied.json': (schedule) => {
    const observations = new Observations();
    const waiting = new Set<string>();
    let isReached = false;
    observations.subscribe('roles', ({ kind, member }) => void (kind === 'crashed' && waiting.delete(member)));
    observations.subscribe('steps', ({ kind, member }) => {
      if (kind === 'snapshot-applied') waiting.delete(member);
      if (kind !== 'snapshot-stored') return;
      isReached ||= waiting.has(member);
      waiting.add(member);
    });
    runAtItsLevel(schedule, { observations });
    return isReached;
  },

  // A member that was added again wins an election, while the last configuration that it has applied still lacks it.
  'elected-before-its-snapshot-is-applied.json': (schedule) => {
    const observations = new Observations();
    const isVoter = new Map<string, boolean>();
    let isReached = false;
    observations.subscribe('steps', (event) => {
      if (event.kind === 'configured') isVoter.set(event.member, event.config.voters.includes(event.member));
    });
    observations.subscribe('roles', ({ kind, member }) => {
      isReached ||= kind === 'became-leader' && isVoter.get(member) === false;
    });
    runAtItsLevel(schedule, { observations });
    return isReached;
  },

  // Raft has accepted a later snapshot by the time that a membership change is applied.
  'snapshot-overtakes-a-membership-change.json': inMethod<MemberProcess>(
    MemberProcess.prototype,
    'applyConfChange',
    ({ parts }, original, [entry]) => {
      original();
      return (entry as Entry).index < parts.driver.raw.raft.log.firstIndex();
    },
  ),

  // The balancer calls off a dial as it begins.
  'two-connections.json': inMethod<{ dials: number }>(
    Subconnection.prototype,
    'setState',
    (self, original, [state]) => {
      const { dials } = self;
      original();
      return state === 'CONNECTING' && self.dials !== dials;
    },
  ),

  // A short message is sent while a long one waits.
  'watch-event-overtakes-its-own-stream.json': inMethod<{ hasLongMessage: boolean }>(
    Turns.prototype,
    'goesAhead',
    ({ hasLongMessage }, original, [, sizeBytes, isBusy]) => {
      original();
      return hasLongMessage && isBusy === true && Number(sizeBytes) < 1000;
    },
  ),

  // The watchers need longer than twice the limit for recovery.
  'watchers-catch-up-one-revision-at-a-time.json': (schedule) =>
    waitsOf(schedule).some(({ awaited, waitedUs }) => awaited === 'the watches to catch up' && waitedUs > 60e6),
};

test('every schedule has a situation', () => {
  expect(Object.keys(SITUATIONS).sort()).toEqual(readdirSync(FOLDER).sort());
});

test.each(Object.entries(SITUATIONS))('the schedule %s reaches its situation without a violation', (file, reaches) => {
  const stored: AnySchedule = JSON.parse(readFileSync(new URL(file, FOLDER), 'utf8'));
  expect(runAtItsLevel(withSeedThat(stored, reaches)).violation).toBeUndefined();
});
