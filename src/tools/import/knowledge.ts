import { sum } from 'd3-array';
import { groupBy, meanUs } from '../../engine/index.js';
import type { MemberSetting, ResolvedScenario } from '../../scenario/index.js';
import { durationText } from '../../words/duration.js';
import { COLUMNS, linesOf } from '../../words/lines.js';
import { listed } from '../../words/list.js';
import { roughSize } from '../../words/number.js';
import { Annotated, assumed, type Basis, plain } from './annotated.js';
import type { Routing } from './facts/endpoints.js';
import { inPerSec } from './facts/rates.js';

/** One setting of the twin (the scenario that models the user's cluster), and how its value is known. */
export interface Known {
  readonly setting: string;
  readonly value: string;
  readonly basis: Basis;
  readonly source: string;
  /** How to do better than an assumption, as a sentence. */
  readonly advice: string | undefined;
}

/** A value of the twin, and the place in the imported file that says where it comes from. */
interface Entry {
  /** Which members it is about; undefined: the cluster. */
  readonly of?: string;
  readonly value: string;
  readonly annotated: unknown;
}

/** The imported file, with its notes. */
interface Content {
  readonly cluster: Readonly<Record<string, unknown>>;
  readonly client: Routing;
  /** RTTs by pair, µs. */
  readonly trips: ReadonlyMap<string, Annotated | undefined>;
  readonly workload: {
    readonly kind: unknown;
    readonly streams?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  };
}

interface Setting {
  readonly name: string;
  /** For a value that no source has. */
  readonly advice: string;
  entries(scenario: ResolvedScenario, content: Content): readonly Entry[];
}

const LAN = 'as on a LAN';
const ADD_FLAGS = "Add a member's manifest, or the log of its start.";
const ADD_SCRAPES = 'Add two scrapes of every member.';

const valueAt = (data: unknown, path: readonly (string | number)[]): unknown =>
  path.reduce((value, key) => (plain(value) as Record<string | number, unknown> | undefined)?.[key], data);

/** A setting that each member may have for itself. */
function ofMembers(name: string, path: string, advice: string, text: (member: MemberSetting) => string): Setting {
  const keys = path.split('.');
  return {
    name,
    advice,
    entries: ({ cluster }, content) =>
      cluster.members.map((member, i) => ({
        of: member.name,
        value: text(member),
        annotated: valueAt(content.cluster, ['members', i, ...keys]) ?? valueAt(content.cluster, keys),
      })),
  };
}

function ofCluster(name: string, key: string, advice: string, text: (scenario: ResolvedScenario) => string): Setting {
  return { name, advice, entries: (scenario, { cluster }) => [{ value: text(scenario), annotated: cluster[key] }] };
}

/** The settings that determine a twin's results. Values come from the resolved scenario, so defaults are listed too. */
const SETTINGS: readonly Setting[] = [
  ofCluster('members', 'members', 'Add `etcdctl member list -w json`.', ({ cluster }) =>
    cluster.members.map(({ name }) => name).join(', '),
  ),
  ofMembers('release', 'version', "Add a member's scrape, its status or its log.", ({ version }) => version),
  ofMembers('patch', 'patch', "Add a member's scrape, its status or its log.", ({ patch }) =>
    String(patch ?? 'the newest'),
  ),
  ofCluster(
    'topology',
    'topology',
    "Add kube-apiserver's manifest. kubeadm's default is stacked, which changes what a failure costs.",
    ({ cluster }) => cluster.topology,
  ),
  {
    name: 'endpoints',
    advice: 'Set client.endpoints to the members that the API servers reach.',
    entries: ({ client }, { client: { endpoints: annotated } }) =>
      annotated === undefined ? [] : [{ value: client.endpoints!.join(', '), annotated }],
  },
  {
    name: 'balancer',
    advice: 'Set client.balancer and client.proxy to what stands between the API servers and the members.',
    entries: ({ client }, { client: { balancer: annotated } }) =>
      annotated === undefined ? [] : [{ value: client.balancer.name, annotated }],
  },
  {
    name: 'RTT',
    advice: 'Add the scrapes of the members, or a `ping` between them.',
    entries: (_, { trips }) =>
      [...trips]
        .sort(([, a], [, b]) => Number(a?.value ?? 0) - Number(b?.value ?? 0))
        .map(([of, annotated]) => ({
          of,
          value: annotated?.value ? durationText(Number(annotated.value)) : LAN,
          annotated,
        })),
  },
  {
    name: 'RTT to clients',
    advice: 'If clients are far from the members, add network.clients.egress.delay.',
    entries: () => [{ value: LAN, annotated: undefined }],
  },
  ofMembers('mean fsync', 'disk', ADD_SCRAPES, ({ disk }) => durationText(meanUs(disk.fsync) + disk.syncUs)),
  ofMembers('heartbeat-interval', 'raft.heartbeat-interval', ADD_FLAGS, ({ raft }) =>
    durationText(raft.heartbeatIntervalUs),
  ),
  ofMembers('election-timeout', 'raft.election-timeout', ADD_FLAGS, ({ raft }) => durationText(raft.electionTimeoutUs)),
  ofMembers('pre-vote', 'raft.pre-vote', ADD_FLAGS, ({ raft }) => String(raft.preVote)),
  ofMembers('quota', 'raft.quota-backend-bytes', ADD_FLAGS, ({ raft }) => roughSize(raft.quotaBackendBytes)),
  {
    name: 'machines',
    advice: '',
    entries: (_, { cluster }) =>
      cluster['shared-cores'] ? [{ value: 'one for all', annotated: cluster['shared-cores'] }] : [],
  },
  {
    name: 'TLS',
    advice: '',
    entries: (_, { cluster: { tls } }) => (tls ? [{ value: String(plain(tls)), annotated: tls }] : []),
  },
  {
    name: 'database',
    advice: 'Add a scrape, or `etcdctl endpoint status`.',
    entries: (_, { cluster }) => {
      const annotated = valueAt(cluster, ['prefill', 'size']) ?? cluster['prefill'];
      const size =
        plain(annotated) === undefined ? 'under 1 MB' : roughSize(1e6 * Number.parseFloat(String(plain(annotated))));
      return [{ value: size, annotated }];
    },
  },
  {
    name: 'load',
    advice: ADD_SCRAPES,
    entries(_, { workload: { kind, streams = {} } }) {
      const rates = Object.values(streams).flatMap(({ rate }) => rate ?? []);
      if (rates.length === 0) return [{ value: 'no requests', annotated: kind }];
      return [{ value: inPerSec(sum(rates, (rate) => Number.parseFloat(String(plain(rate))))), annotated: rates[0] }];
    },
  },
];

/**
 * Every setting that determines results, as read, derived or assumed. A value without a note is an assumption, so no parser can let a default
 * pass for a fact.
 */
export function knowledgeOf(scenario: ResolvedScenario, content: Content): readonly Known[] {
  return SETTINGS.flatMap(({ name, advice, entries }) => {
    const all = entries(scenario, content).map(({ of = '', value, annotated }) => {
      const known = annotated instanceof Annotated ? annotated : assumed(undefined, 'no source has it');
      const { basis, unseen } = known;
      const others = unseen.length > 0 && basis !== 'assumed' ? `; assumed for ${shortList(unseen)}` : '';
      const source = `${known.note.replace(/\s+/g, ' ')}${others}`;
      return { of, value, basis, source, advice: basis === 'assumed' ? (known.advice ?? advice) : undefined };
    });
    const distinct = groupBy(all, ({ value, basis, source }) => `${value} ${basis} ${source}`);
    const groups = [...(distinct.size > MAX_ROWS ? groupBy(all, ({ basis }) => basis) : distinct).values()];
    return groups.map((alike): Known => {
      const { of: _, ...first } = alike[0]!;
      const setting = groups.length === 1 ? name : `${name}, ${shortList(alike.map(({ of }) => of))}`;
      if (alike.every(({ value }) => value === first.value)) return { ...first, setting };
      return { ...first, setting, value: 'various', source: `${alike[0]!.of} has ${first.value}: ${first.source}` };
    });
  });
}

/** A setting with more values gets one row for each way in which they are known. */
const MAX_ROWS = 10;

const shortList = (names: readonly string[]): string =>
  names.length > 2 || (names.join().length > 16 && names.length > 1)
    ? `${names[0]} and ${names.length - 1} more`
    : listed(names);

/** The widest that the columns of settings and values get. */
const MAX_COLUMN_WIDTH = 24;

/** As a table that also fits into the comment of a file. */
export function knowledgeLines(knowledge: readonly Known[]): readonly string[] {
  const rows = knowledge.map(({ setting, value, basis, source }) => [setting, value, basis, source]);
  const widths = [0, 1, 2].map((i) => Math.min(Math.max(...rows.map((row) => row[i]!.length)), MAX_COLUMN_WIDTH));
  widths.push(COLUMNS - 2 - sum(widths, (width) => width + 2));
  return rows.flatMap((row) => {
    const cells = row.map((cell, i) => linesOf(cell, widths[i]!));
    return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
      cells
        .map((cell, i) => (cell[line] ?? '').padEnd(widths[i]!))
        .join('  ')
        .trimEnd(),
    );
  });
}

/** What would replace the assumptions. */
export function adviceLines(knowledge: readonly Known[]): readonly string[] {
  const open = knowledge.filter(({ advice }) => advice);
  return [...groupBy(open, ({ advice }) => advice)].map(([advice, alike]) => {
    const settings = new Set(alike.map(({ setting }) => setting.split(',')[0]!));
    return `assumed ${listed([...settings])}. ${advice}`;
  });
}
