/*
 * Draws small `kubernetes` scenarios whose faults all end. Many faults are injected during a rollout, and some outlast the controller
 * manager's lease or an API server's liveness probe.
 * compare-builds.ts runs these scenarios with two builds, and test/properties/kubernetes/ checks that they recover.
 */

import type { Document } from '../../src/scenario/change.ts';
import type { Choices, Draw } from './choices.ts';

interface WrittenFault extends Document {
  readonly at: string;
  readonly for?: string;
}

/** The workload's settings that decide how many pods it starts. */
interface Load extends Document {
  readonly replicas?: number;
  readonly pods?: string;
  readonly jobs?: string;
}

/** A scenario without `name` and `stop`. */
interface KubernetesScenario extends Document {
  readonly network: { readonly members: { readonly egress: { readonly delay: string } } };
  readonly workload: Load & { nodes: number };
  readonly faults: readonly WrittenFault[];
}

/** The faults of a scenario, and the cluster's settings that they need. */
interface Trouble {
  readonly cluster?: Document;
  readonly faults: readonly WrittenFault[];
}

const MEMBERS = ['m1', 'm2', 'm3'];

/** OpenShift's timers, with which a controller manager keeps its lease through most outages. */
const LONG_LEASES = {
  'leader-elect-lease-duration': '137s',
  'leader-elect-renew-deadline': '107s',
  'leader-elect-retry-period': '26s',
};

const OUTAGES: Readonly<Record<string, Document>> = {
  crash: { action: 'crash' },
  pause: { action: 'pause' },
  'power-off': { action: 'power-off' },
  'zone-outage': { action: 'power-off', zone: true },
  partition: { action: 'partition', from: 'peers' },
  'client-partition': { action: 'partition', from: 'clients' },
  'one-way-partition': { action: 'partition', from: 'peers', direction: 'in' },
  'slow-disk': { action: 'slow-disk', extra: '4s' },
};

const LOADS: Readonly<Record<string, (draw: Draw) => Load>> = {
  rollout: (draw) => ({
    ...draw({ deployments: 1, replicas: 40 }, { deployments: 8, replicas: 4 }, { deployments: 3, replicas: 3 }),
    'roll-out-at': draw('2s', '2s', '2s', '60s'),
  }),
  churn: (draw) => ({
    deployments: 2,
    replicas: draw(1, 3, 8),
    pods: '0.5/s',
    'pod-lifetime': draw('15s', '15s', '2m'),
  }),
  'bare-pods': (draw) => ({ replicas: 0, pods: draw('0.5/s', '1/s') }),
};

/** A database that is full from the start, until an operator frees it. */
function fullQuota(draw: Draw): Trouble {
  const prefix = '/filler/';
  const repairSec = draw(4, 20, 60);
  const repairs = [
    { action: 'delete-keys', prefix },
    { action: 'compact' },
    { action: 'defragment-all' },
    { action: 'disarm' },
  ];
  return {
    cluster: { raft: { 'quota-backend-bytes': '64MB' }, prefill: { size: '65MB', keys: 200, prefix } },
    faults: repairs.map((repair, i) => ({ at: `${repairSec + 3 * i}s`, target: 'm1', ...repair })),
  };
}

/** Up to three outages or replacements. The first one is injected while a rollout that began at 2 s has calls in flight. */
function outages({ draw, trait }: Choices, offsetSec: number): Trouble {
  const faults: WrittenFault[] = [];
  for (let i = 0, count = trait('faults', [0, 1, 1, 1, 2, 2, 3]); i < count; i++) {
    const kind = trait('fault', [...Object.keys(OUTAGES), 'replace-member']);
    const at = `${offsetSec + (i === 0 ? draw(1, 2.02, 2.1, 2.5, 3, 4, 6) : draw(3, 8, 25, 55))}s`;
    if (kind === 'replace-member') {
      faults.push({ at, action: kind, target: draw(...MEMBERS) });
      continue;
    }
    const outage = { at, ...OUTAGES[kind], for: `${draw(3, 8, 20, 45, 70, 120, 170)}s` };
    for (const target of draw(['m1'], ['m1'], ['m2'], ['m3'], ['m1', 'm2'])) faults.push({ ...outage, target });
  }
  return { faults };
}

export function drawKubernetes(choices: Choices): KubernetesScenario {
  const { draw, trait } = choices;
  const topology = trait('topology', ['stacked', 'stacked', 'external']);
  const start = trait('start', [...Array<string>(7).fill('steady'), 'empty', 'full-quota']);
  // A control plane that starts on an empty etcd needs about 15 s until its nodes have joined.
  const { cluster, faults } =
    start === 'full-quota' ? fullQuota(draw) : outages(choices, start === 'empty' ? draw(0, 15) : 0);
  const version = trait('kubernetes', ['1.20', '1.34', '1.36', '1.37', '1.38']);
  const scenario: KubernetesScenario = {
    cluster: { leader: draw(...MEMBERS), topology, apiservers: topology === 'stacked' ? 3 : draw(1, 2), ...cluster },
    network: { members: { egress: { delay: start === 'empty' ? '1ms' : draw('0ms', '5ms', '20ms', '50ms') } } },
    workload: {
      kind: 'kubernetes',
      version,
      // A pod takes about 12 calls, and a kubelet of 1.20 may make 5 per second. Fewer such nodes would be overloaded without any fault.
      nodes: version === '1.20' ? 6 : draw(2, 3, 6),
      services: draw(false, true),
      ...(start === 'empty' ? { starts: true } : { 'lease-holders': 1 }),
      ...LOADS[trait('load', ['rollout', 'rollout', ...Object.keys(LOADS)])]!(draw),
      ...draw({}, {}, { jobs: '0.2/s' }),
      ...draw({}, {}, {}, { 'custom-resources': 3, 'custom-resource-updates': '1/s' }),
      ...draw({}, {}, {}, { 'load-balancer': false }),
      ...(trait('leases', ['default', 'default', 'long']) === 'long' && LONG_LEASES),
    },
    faults,
    'allow-quorum-loss': true,
  };
  scenario.workload.nodes = Math.max(scenario.workload.nodes, nodesToKeepUp(scenario));
  return scenario;
}

/**
 * The nodes with which the kubelets are busy for at most half of the time. Each pod takes 12 etcd requests in a row, and a request
 * through a follower takes five one-way delays. A cluster that is overloaded without any fault could never heal.
 */
function nodesToKeepUp({ network, workload }: KubernetesScenario): number {
  const podsPerSec = Number.parseFloat(workload.pods ?? '0') + Number.parseFloat(workload.jobs ?? '0');
  const secondsPerPod = (12 * 5 * Number.parseFloat(network.members.egress.delay)) / 1000;
  return Math.ceil(2 * podsPerSec * secondsPerPod);
}
