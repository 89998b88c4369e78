/* The nodes of a trial: each is a real kubelet with a stand-in for its container runtime. Nodes are numbered from 0. */

import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { range } from 'd3-array';
import { nodeName } from '../../src/model/workload/kubernetes/kubelet/kubelet.ts';
import { KUBELET } from '../../src/model/workload/kubernetes/timing.ts';
import type { ControlPlane } from '../../src/tools/verify/real/control-plane.ts';
import type { Processes } from '../../src/tools/verify/real/processes.ts';
import { ContainerRuntime } from './container-runtime.ts';
import { NODE_ADDRESS, type Sandbox } from './sandbox.ts';

/** Timers and rate limits keep their defaults. Only the management of the host and the kubelet's own server are off. */
const KUBELET_CONFIG = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  featureGates: { KubeletInUserNamespace: true },
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  failSwapOn: false,
  makeIPTablesUtilChains: false,
  localStorageCapacityIsolation: false,
  evictionHard: { 'memory.available': '0%' },
  imageGCHighThresholdPercent: 100,
  resolvConf: '',
  clusterDNS: ['10.0.0.10'],
  volumePluginDir: '/var/lib/plugins',
  podLogsDir: '/var/lib/logs',
  containerLogMonitorInterval: '1h',
  enableServer: false,
  healthzPort: 0,
  authentication: { webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
};

interface NodeParts {
  readonly sandbox: Sandbox;
  readonly processes: Processes;
  readonly plane: ControlPlane;
  /** Where the kubelet reaches the API. */
  readonly port: number;
  readonly runtimeDelayMs: number;
}

/** The name of a kubelet's user, without `system:`. */
export const kubeletUser = (node: number): string => `node:${nodeName(node)}`;

/**
 * The time between the starts of two kubelets, such that their timers get evenly spread phases.
 *
 * Together, the kubelets take about one heartbeat interval, and a whole number of relist periods. That number shares no divisor with
 * the number of nodes. Otherwise, as with five nodes in 10 s, several kubelets would relist at the same moment.
 */
export function joinIntervalUs(nodes: number): number {
  const { leaseIntervalUs, relistUs } = KUBELET;
  const sharesDivisor = (periods: number): boolean =>
    range(2, periods + 1).some((n) => periods % n === 0 && nodes % n === 0);
  let periods = leaseIntervalUs / relistUs;
  while (sharesDivisor(periods)) periods++;
  return (periods * relistUs) / nodes;
}

export class RealNode {
  readonly number: number;
  private readonly parts: NodeParts;
  private readonly runtime: ContainerRuntime;
  private kubelet: ChildProcess | undefined = undefined;
  /** How many overlapping faults keep the node without power. */
  private outages = 0;

  constructor(number: number, parts: NodeParts) {
    this.number = number;
    this.parts = parts;
    this.runtime = new ContainerRuntime({ node: number, delayMs: parts.runtimeDelayMs });
  }

  async join(): Promise<void> {
    const { plane, port } = this.parts;
    const containerRuntimeEndpoint = `unix://${this.file('sock')}`;
    const certificate = { tlsCertFile: plane.file('ca.pem'), tlsPrivateKeyFile: plane.file('key.pem') };
    writeFileSync(this.file('json'), JSON.stringify({ ...KUBELET_CONFIG, ...certificate, containerRuntimeEndpoint }));
    plane.writeKubeconfig(this.file('kubeconfig'), kubeletUser(this.number), port);
    await this.runtime.listen(containerRuntimeEndpoint);
    this.startKubelet();
  }

  switchOff(): void {
    this.outages++;
    this.kubelet?.kill('SIGKILL');
    this.runtime.stopAll();
  }

  switchOn(): void {
    if (--this.outages === 0) this.startKubelet();
  }

  private startKubelet(): void {
    const name = nodeName(this.number);
    const command = this.parts.sandbox.kubeletCommand([
      `--config=${this.file('json')}`,
      `--kubeconfig=${this.file('kubeconfig')}`,
      `--hostname-override=${name}`,
      `--node-ip=${NODE_ADDRESS}`,
    ]);
    this.kubelet = this.parts.processes.start(name, command);
  }

  private file(extension: string): string {
    return this.parts.plane.file(`${nodeName(this.number)}.${extension}`);
  }
}
