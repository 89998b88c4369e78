import { optionValues, valueName } from '../../engine/index.js';
import { ETCD_KEEPALIVE } from '../../model/workload/apiserver/client-settings.js';
import { workloads } from '../../model/workload/index.js';
import { asSettings, type Changes } from '../../scenario/change.js';
import {
  type Choices,
  InvalidScenario,
  parseScenario,
  type ResolvedScenario,
  type Setting,
} from '../../scenario/index.js';
import { QUIET_RUN_US } from './baseline.js';
import type { Drill, Injection, NotApplicable, SteadyScenario } from './drill.js';
import { CALM_US, MAX_WATCH_US } from './watch-time.js';

/** When failures are injected, µs from the start of the workload. */
export const INJECTION_US = 4_000_000;
/** The run without a failure, which shows what is usual. */
const QUIET_RUN = { 'stop.after': `${QUIET_RUN_US / 1e6}s` };
/** How long a permanent change is observed. */
const PERMANENT_WATCH_US = 8_000_000;
/** etcd gives up a proposal after this time and two election timeouts. Source: etcd, ServerConfig.ReqTimeout. */
const PROPOSAL_TIMEOUT_US = 5_000_000;
/** By then another controller manager or scheduler has taken over: a lease lasts for 15 s, and the others look every few seconds. */
const TAKEOVER_US = 24_000_000;

/** A scenario that is ready for drills: its own faults are removed, its workload never ends, and its first leader is fixed. */
export interface PreparedScenario {
  readonly scenario: SteadyScenario;
  /** All that differs from the scenario's file. */
  readonly set: readonly Setting[];
  /** What was changed that the user should know, as sentences. */
  readonly notes: readonly string[];
}

interface ScenarioText {
  readonly text: string;
  readonly fileName: string;
  readonly set?: readonly Setting[];
  readonly choices?: Choices | undefined;
}

/** Prepares a scenario for failures. @throws InvalidScenario */
export function prepareForDrills({ text, fileName, set: given = [], choices }: ScenarioText): PreparedScenario {
  const read = (set: readonly Setting[]) => {
    const parsed = parseScenario(text, fileName, { set, sweep: 'ignored', choices });
    if (!parsed.ok) throw new InvalidScenario(parsed.errors);
    return parsed;
  };
  const { scenario, document } = read([...given, ...asSettings({ sweep: {}, ...QUIET_RUN })]);
  const workload = madeEndless(scenario.workload);
  const leader = scenario.cluster.leader ?? scenario.cluster.members[0]!.name;
  const set = [
    ...given,
    ...asSettings({
      sweep: {},
      faults: [],
      'stop.when-done': false,
      ...QUIET_RUN,
      'allow-quorum-loss': true,
      'cluster.leader': leader,
      ...keepalive(document),
      ...workload.changes,
    }),
  ];
  const { faults } = scenario;
  const faultsAre = faults.length === 1 ? 'fault is' : `${faults.length} faults are`;
  const steadyScenario = read(set).scenario;
  return {
    scenario: {
      ...steadyScenario,
      cluster: { ...steadyScenario.cluster, leader },
      twiceTheLoad: doubledLoad(steadyScenario.workload),
    },
    set,
    notes: [
      ...(faults.length > 0 ? [`Each run has one failure, so the scenario's ${faultsAre} left out.`] : []),
      ...(workload.note === undefined ? [] : [workload.note]),
    ],
  };
}

/** Clients notice a machine without power as API servers do, unless the scenario says otherwise. */
function keepalive(document: unknown): Changes {
  const client = (document as { client?: Readonly<Record<string, unknown>> }).client ?? {};
  if ('keepalive-time' in client) return {};
  const { keepaliveTimeUs, keepaliveTimeoutUs } = ETCD_KEEPALIVE;
  return {
    'client.keepalive-time': `${keepaliveTimeUs / 1e6}s`,
    'client.keepalive-timeout': `${keepaliveTimeoutUs / 1e6}s`,
  };
}

/** A failure as a run of one scenario. */
export interface DrillPlan {
  readonly drill: string;
  readonly title: string;
  readonly noun: string;
  readonly whom: string | undefined;
  /** The run: all that differs from the scenario's file. */
  readonly set: readonly Setting[];
  readonly stays: boolean;
  /** The run then does not show the time before the failure. */
  readonly isFromStart: boolean;
  readonly takesApiserver: boolean;
  /** When the run may end early; undefined: it has a fixed length. */
  readonly earliestEnd: EarliestEnd | undefined;
  /** See `Injection`. */
  readonly alternatives?: readonly DrillPlan[];
  readonly caveat?: string | undefined;
}

/** A run goes on at least until this many faults have ended, and for some time after that. */
export interface EarliestEnd {
  readonly faults: number;
  readonly afterUs: number;
}

/** @returns the reason if the failure makes no sense in the scenario */
export function planDrill(drill: Drill, prepared: PreparedScenario): DrillPlan | NotApplicable {
  const injection = drill.plan(prepared.scenario);
  if ('whyNot' in injection) return injection;
  const { alternatives = [], caveat } = injection;
  return {
    ...planOf(drill, injection, prepared),
    alternatives: alternatives.map((each) => planOf(drill, each, prepared)),
    caveat,
  };
}

function planOf(drill: Drill, injection: Injection, { scenario, set }: PreparedScenario): DrillPlan {
  const { faults = [], changes = {}, stays = false, title = drill.title, noun = drill.noun, whom } = injection;
  const isFromStart = injection.fromStart === true || Object.keys(changes).length > 0;
  const at = isFromStart ? '0s' : `${INJECTION_US / 1e6}s`;
  return {
    drill: drill.name,
    title,
    noun,
    whom,
    set: [
      ...set,
      ...asSettings({
        ...changes,
        ...(faults.length > 0 && { faults: faults.map((fault) => ({ at, ...fault })) }),
        ...stopAfter(stays ? PERMANENT_WATCH_US : MAX_WATCH_US),
      }),
    ],
    stays,
    isFromStart,
    takesApiserver: injection.takesApiserver ?? false,
    earliestEnd: stays
      ? undefined
      : { faults: injection.isPermanent ? 0 : faults.length, afterUs: settleUs(injection, scenario) },
  };
}

/** The plan of a run that ends so long after the failure. */
export function watchedFor(plan: DrillPlan, watchedUs: number): DrillPlan {
  const others = plan.set.filter(({ path }) => path !== 'stop.after');
  return { ...plan, set: [...others, ...asSettings(stopAfter(watchedUs))] };
}

function stopAfter(watchedUs: number): Changes {
  return { 'stop.after': `${Math.ceil((INJECTION_US + watchedUs) / 1e6)}s` };
}

/** How long after the end of a failure its consequences may still begin. */
function settleUs({ patienceUs = 0 }: Injection, { cluster, workload }: SteadyScenario): number {
  const electionUs = Math.max(...cluster.members.map(({ raft }) => raft.electionTimeoutMaxUs));
  const requestsUs = patienceUs + PROPOSAL_TIMEOUT_US + 2 * electionUs + CALM_US;
  return workload.kind === 'kubernetes' ? Math.max(requestsUs, TAKEOVER_US) : requestsUs;
}

type WorkloadConfig = ResolvedScenario['workload'];

/** A running Kubernetes cluster, for scenarios whose own workload sends nothing or ends by itself. */
const SUBSTITUTE_WORKLOAD = { kind: 'kubernetes', nodes: 30, pods: '1/s' };

interface EndlessWorkload {
  readonly changes: Changes;
  /** What is different from the scenario, as a sentence. */
  readonly note?: string;
}

/** Makes a workload go on for as long as a run does, since failures need users who notice them. */
function madeEndless({ kind, options }: WorkloadConfig): EndlessWorkload {
  if (kind === 'mixed') return withoutTemporaryStreams(options['streams'] as Readonly<Record<string, Stream>>);
  const workload = workloads.find((each) => each.kind === kind);
  if (workload === undefined) return { changes: {} };
  const isEndless = workload.isEndless?.(optionValues(workload.options ?? {}, options)) ?? false;
  if (isEndless && kind !== 'idle') return { changes: {} };
  if ('count' in (workload.options ?? {})) return { changes: { 'workload.count': 0 } };
  const why = kind === 'idle' ? 'sends nothing' : 'ends by itself';
  return {
    changes: { workload: SUBSTITUTE_WORKLOAD },
    note: `The workload ${kind} ${why}, so a Kubernetes cluster of ${SUBSTITUTE_WORKLOAD.nodes} nodes takes its place.`,
  };
}

interface Stream {
  readonly at?: unknown;
  readonly for?: unknown;
  readonly count?: unknown;
}

/** Leaves out the streams that begin later or end: these are events of their own, like faults. */
function withoutTemporaryStreams(streams: Readonly<Record<string, Stream>>): EndlessWorkload {
  const all = Object.entries(streams);
  const lasting = all.filter(([, stream]) => stream.at === undefined && stream.for === undefined);
  const kept = lasting.length > 0 ? lasting : all;
  const endless = kept.map(([name, { at, for: length, count, ...stream }]) => [name, stream]);
  const left = all.filter((each) => !kept.includes(each)).map(([name]) => name);
  return {
    changes: { 'workload.streams': Object.fromEntries(endless) },
    ...(left.length > 0 && { note: `Without the streams that do not last: ${left.join(', ')}.` }),
  };
}

/** Options that say how much a workload sends. */
const LOAD_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  'open-loop': ['rate'],
  'closed-loop': ['clients'],
  mixed: ['load'],
  kubernetes: ['nodes', 'pods', 'jobs', 'pod-lists', 'custom-resource-updates'],
};

const PROBE_RATES = ['updates', 'lists', 'gets'];

/** The settings that double a workload's load; undefined if it cannot be scaled. */
export function doubledLoad({ kind, options }: WorkloadConfig): Changes | undefined {
  const names = LOAD_OPTIONS[kind];
  // A plug-in's workload may have options that only it knows.
  if (names === undefined) return undefined;
  const declared = workloads.find((each) => each.kind === kind)?.options ?? {};
  const values: Readonly<Record<string, unknown>> = optionValues(declared, options);
  const amounts = names.flatMap((name) => {
    const declaration = declared[name]!;
    const amount = values[valueName(name, declaration)];
    if (amount === undefined) return [];
    const doubled = 2 * (amount as number);
    return [[`workload.${name}`, declaration.type === 'rate' ? `${doubled}/s` : doubled]];
  });
  const probe = (values['probe'] ?? {}) as Readonly<Record<string, number | undefined>>;
  const probed = PROBE_RATES.flatMap((name) => {
    const perSec = probe[`${name}PerSec`];
    return perSec === undefined ? [] : [[`workload.probe.${name}`, `${2 * perSec}/s`]];
  });
  return Object.fromEntries([...amounts, ...probed]);
}
