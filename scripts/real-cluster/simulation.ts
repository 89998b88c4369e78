/* Simulates a scenario, and keeps the same record of it as a trial keeps of a real cluster. */

import { greatest } from 'd3-array';
import type { KeyValue } from '../../src/model/api/index.ts';
import { Observations } from '../../src/model/observations.ts';
import { isUser } from '../../src/model/workload/apiserver/api-client.ts';
import { type NodeStatus, nodeName } from '../../src/model/workload/kubernetes/kubelet/kubelet.ts';
import {
  type DeploymentState,
  hasState,
  isReady,
  type PodState,
  stateOf,
} from '../../src/model/workload/kubernetes/object-state.ts';
import { type InspectedRun, runScenario } from '../../src/run/run.ts';
import { type ApiCall, type Metrics, metricsOf, type ObjectFacts, type UserCall, type Write } from './metrics.ts';
import type { ClusterScenario } from './scenario.ts';

/** The names that the model's callers have in a real audit log, where they differ. */
const REAL_CALLERS: Readonly<Record<string, string>> = { heartbeat: 'kubelet', probe: 'admin' };

/** `replication` sets the phase of the users' timers, if the scenario has faults. A trial has that of replication 0. */
export function simulate(
  { scenario, document, options }: ClusterScenario,
  { seed = 1, replication = 0 }: { readonly seed?: number; readonly replication?: number } = {},
): Metrics {
  const observations = new Observations();
  const calls = recordCalls(observations);
  const history = new WriteHistory(observations);
  let run!: InspectedRun;
  const { result, startUs, endUs } = runScenario(
    { ...scenario, seed: String(seed) },
    {
      replication,
      document,
      version: 'development',
      observations,
      inspect(inspected) {
        run = inspected;
      },
      // This is called every simulated second, and so before a compaction can remove a write.
      isOver() {
        history.catchUp(run);
        return false;
      },
    },
  );
  history.catchUp(run);
  const lostLeases = result.metrics['leases_lost']!.value;
  return metricsOf({ ...calls, writes: history.writes, startUs, endUs, lostLeases }, options);
}

function recordCalls(observations: Observations) {
  const apiCalls: ApiCall[] = [];
  const userCalls: UserCall[] = [];
  const sentByUsers = new Map<number, Pick<UserCall, 'sentUs' | 'isProbe'>>();
  observations.subscribe('api', (event) => {
    const { id, atUs } = event;
    if (event.kind === 'api-call-ended') {
      const sent = sentByUsers.get(id);
      if (sent !== undefined) userCalls.push({ ...sent, atUs, hasFailed: event.failure !== undefined });
      return;
    }
    const { caller, controller, verb, resource } = event;
    apiCalls.push({ atUs, caller: controller ?? REAL_CALLERS[caller] ?? caller, verb, resource });
    if (isUser(caller)) sentByUsers.set(id, { sentUs: atUs, isProbe: caller === 'probe' });
  });
  return { apiCalls, userCalls };
}

/** Every write, with the time at which the first member applied it. */
class WriteHistory {
  readonly writes: Write[] = [];
  private readonly appliedUs = new Map<number, number>();
  private revision = 0;

  constructor(observations: Observations) {
    observations.subscribe('steps', (step) => {
      if (step.kind === 'hashed' && !this.appliedUs.has(step.revision)) this.appliedUs.set(step.revision, step.atUs);
    });
  }

  catchUp({ members }: InspectedRun): void {
    const store = greatest(members, ({ store }) => store?.revision)?.store;
    if (store === undefined || store.revision <= this.revision) return;
    const from = Math.max(this.revision + 1, store.compactRevision);
    for (const { kv } of store.events({ start: '/registry/', end: '/registry0' }, from, store.revision)) {
      const { key, version, modRevision } = kv;
      this.writes.push({ atUs: this.appliedUs.get(modRevision)!, key, version, ...(hasState(kv) && factsOf(kv)) });
    }
    this.revision = store.revision;
  }
}

function factsOf(kv: KeyValue): ObjectFacts {
  if (kv.key.startsWith('/registry/pods/')) {
    const { node, phase } = stateOf<PodState>(kv);
    return { node: node === undefined ? '' : nodeName(node), isRunning: phase === 'running', isReady: isReady(kv) };
  }
  if (kv.key.startsWith('/registry/minions/')) return { isReady: !stateOf<NodeStatus>(kv).isUnknown };
  return kv.key.startsWith('/registry/deployments/') ? { status: stateOf<DeploymentState>(kv).status } : {};
}
