/* The "What to do now" list in the diagnosis of a real cluster: advice, some of it with an etcdctl script to run. */

import { hashScript, moveLeaderScript, noSpaceScript, statusScript } from '../../../explain/etcdctl-scripts.ts';
import { eitherOf, listed } from '../../../words/list.ts';
import type { ImportedSources } from '../imported.ts';
import { type Actor, possibleVoters } from '../log/cast.ts';
import { DOCS } from '../log/words.ts';
import type { Diagnosis } from './diagnosis.ts';

/** Something to do, or to avoid. No command deletes a key or a file, or changes the membership. */
export interface RemedyStep {
  readonly text: string;
  readonly commands?: readonly string[];
}

/**
 * The steps in order of urgency: protect the data and the quorum, end ongoing problems, look into causes, collect missing
 * evidence.
 */
export function stepsFor(diagnosis: Diagnosis, { cast, addressBook }: ImportedSources): readonly RemedyStep[] {
  const { verdict, state, findings } = diagnosis;
  const { quorum, absent, spare, leader, alarms, size, isSizeKnown, unreached } = state;
  if (verdict === 'all-clear') return [];
  // `spare` is how many more members may fail (-1: one short of a quorum); `cast` is the members with their logs.
  const away = [...absent.keys()];
  const running = cast.filter(({ name, member }) => member !== undefined && !absent.has(name));
  const isTroubled = (name: string | undefined): boolean => findings.some(({ member }) => member === name);
  const stalls = findings.filter(({ kind }) => kind === 'disk-stall' || kind === 'stall');
  const hasLeaderStalled =
    quorum === 'held' && away.length === 0 && stalls.some(({ member }) => member && member === leader);
  const nextLeader = running.find(({ name, member }) => !isTroubled(name) && member!.id !== undefined);
  const urls = running.flatMap((each) => urlOf(each) ?? []);
  const withEvidence = running.find(({ member, logs }) => member!.status || logs.length > 0);
  const cluster = { url: urls[0], memberId: withEvidence?.member?.id };
  const hasAllUrls = isSizeKnown && urls.length === size && !urls.some((url) => addressBook.isShared(url));
  const isEndangered = findings.some(({ endangersData }) => endangersData);
  const needsHashes = findings.some(({ kind }) => kind === 'corrupt' || kind === 'doubt');
  // A mere suspicion of diverged data (`doubt`) forbids no change: the script for NOSPACE compares the hashes itself.
  const mayChange = !isEndangered;
  const advised = findings.filter(({ endangersData, kind }) => mayChange || endangersData || kind === 'exit');
  const unlogged = possibleVoters(cast)
    .filter(({ name, logs }) => logs.length === 0 && (verdict !== 'cause' || absent.has(name)))
    .map(({ name }) => name);

  // Each step follows the condition under which it applies.
  const steps: readonly (RemedyStep | false)[] = [
    isEndangered && {
      text: "Copy every member's data directory before you change anything, and keep your snapshots. Leave the alarms, the history and the database files as they are.",
    },
    unreached.length > 0 && {
      text: `Check etcdctl's endpoints, certificates and user, and whether etcd runs at ${listed(unreached)}. Restart nothing on this evidence.`,
    },
    away.length > 0 &&
      (!isSizeKnown || (size > 1 && spare <= 0)) && {
        text:
          quorum === 'lost'
            ? `Bring back ${spare === -1 ? eitherOf(away) : listed(away)}: the quorum returns by itself once a majority runs and is connected. Do not restart the others, and keep every data directory. If they cannot return: ${DOCS}op-guide/recovery/`
            : `Restart nothing else until ${listed(away)} ${away.length === 1 ? 'is' : 'are'} back${isSizeKnown && spare === 0 ? ': one more loss ends the quorum' : ''}.`,
      },
    needsHashes && {
      text: 'Compare the data with endpoint hashkv, which changes nothing:',
      commands: [hashScript(cluster)],
    },
    mayChange &&
      alarms.get('NOSPACE') === 'active' && {
        text: `Stop the client that fills the database. This checks the members, saves a snapshot here, discards the history, defragments and disarms. Each member is blocked in turn, and needs disk space for a copy of its database. ${DOCS}op-guide/maintenance/`,
        commands: [noSpaceScript(cluster)],
      },
    mayChange &&
      hasLeaderStalled &&
      nextLeader !== undefined && {
        text: `While ${leader} stalls, let ${nextLeader.name} lead:`,
        commands: [moveLeaderScript({ id: nextLeader.member!.id! }, cluster)],
      },
    ...[...new Set(advised.flatMap(({ helps }) => helps ?? []))].map((text) => ({ text })),
    (unlogged.length > 0 || (verdict !== 'cause' && !diagnosis.hasCompleteLogs)) && {
      text: `Get the whole log of ${verdict === 'cause' ? listed(unlogged) : 'every member'} with one of these, and import it too. For a pod that has restarted, add --previous.`,
      commands: ['journalctl -u etcd --since -2h', 'kubectl -n kube-system logs etcd-NODE'],
    },
    !(isSizeKnown && cast.some(({ member }) => member?.status)) && {
      text: `For the state now, run this ${hasAllUrls ? '' : 'on each member '}and import its output too:`,
      commands: [statusScript(hasAllUrls ? urls : [])],
    },
  ];
  return steps.filter((step) => step !== false);
}

const urlOf = ({ member, logs }: Actor): string | undefined =>
  member?.status?.endpoint || logs.find(({ endpoints }) => endpoints.length > 0)?.endpoints[0];
