/*
 * A scenario's users, on a real cluster. As in the model, each call opens a new connection through the load balancer. *Churn* is the
 * steady creation and deletion of Deployments and jobs, and the *probe* updates ConfigMaps without retries.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { NAMESPACES } from '../../src/model/workload/kubernetes/objects-at-start.ts';
import { type ApiRequest, RealApiClient } from '../../src/tools/verify/real/api-client.ts';
import { nowUs, sleepUntil } from '../../src/tools/verify/real/clock.ts';
import type { ControlPlane } from '../../src/tools/verify/real/control-plane.ts';
import { RUN_TIME_ANNOTATION } from './container-runtime.ts';
import { USERS_PORT } from './haproxy.ts';
import type { UserCall } from './metrics.ts';
import type { WorkloadOptions } from './scenario.ts';

/** Unlike the administrator, this user is subject to API Priority and Fairness. */
export const ORDINARY_USER = 'user';
const RETRY_MS = 2000;

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const JOBS = `/apis/batch/v1/namespaces/${NAMESPACES.churn}/jobs`;
const deploymentsIn = (namespace: string): string => `/apis/apps/v1/namespaces/${namespace}/deployments`;
const servicesIn = (namespace: string): string => `/api/v1/namespaces/${namespace}/services`;

const podSpec = (image: string) => ({
  containers: [{ name: 'app', image, resources: { requests: { cpu: '5m', memory: '16Mi' } } }],
});

export class RealUsers {
  readonly calls: UserCall[] = [];
  private readonly plane: ControlPlane;
  private readonly options: WorkloadOptions;

  constructor(plane: ControlPlane, options: WorkloadOptions) {
    this.plane = plane;
    this.options = options;
  }

  /** Creates the objects that exist for the whole trial. */
  async prepare(): Promise<void> {
    const binding = {
      metadata: { name: ORDINARY_USER },
      roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'User', name: `system:${ORDINARY_USER}` }],
    };
    const path = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings';
    await this.callWithRetries({ method: 'POST', path, body: binding }, 'admin');
    for (const name of Object.values(NAMESPACES)) await this.create('/api/v1/namespaces', { metadata: { name } });
    for (let i = 0; i < (this.options.probe?.objects ?? 0); i++) await this.create(CONFIG_MAPS, this.configMap(i));
    for (let i = 0; i < this.options.deployments; i++) await this.deploy(NAMESPACES.standing, `app-${i}`);
  }

  /** @returns the time until deletions keep pace with creations, µs */
  startChurn(): number {
    const { podsPerSec = 0, jobsPerSec = 0, replicas, podLifetimeUs, jobDurationUs } = this.options;
    void atRate(podsPerSec / replicas, (count) => this.runDeployment(`web-${count}`));
    void atRate(jobsPerSec, (count) => this.runJob(`job-${count}`));
    if (jobsPerSec > 0) return jobDurationUs + podLifetimeUs;
    return podsPerSec > 0 ? podLifetimeUs : 0;
  }

  startProbe(): void {
    void atRate(this.options.probe?.updatesPerSec ?? 0, (count) => {
      const body = this.configMap(count);
      return this.call({ method: 'PUT', path: `${CONFIG_MAPS}/${body.metadata.name}`, body }, 'admin');
    });
  }

  rollOut(): void {
    const body = { spec: { template: { spec: podSpec('app:v2') } } };
    for (let i = 0; i < this.options.deployments; i++)
      void this.callWithRetries({ method: 'PATCH', path: `${deploymentsIn(NAMESPACES.standing)}/app-${i}`, body });
  }

  private async runDeployment(name: string): Promise<void> {
    await this.deploy(NAMESPACES.churn, name);
    await sleep(this.options.podLifetimeUs / 1000);
    await this.delete(`${deploymentsIn(NAMESPACES.churn)}/${name}`);
    if (this.options.services) await this.delete(`${servicesIn(NAMESPACES.churn)}/${name}`);
  }

  private async runJob(name: string): Promise<void> {
    const { jobDurationUs, podLifetimeUs } = this.options;
    const annotations = { [RUN_TIME_ANNOTATION]: String(jobDurationUs / 1000) };
    const template = { metadata: { annotations }, spec: { ...podSpec('app:v1'), restartPolicy: 'Never' } };
    await this.create(JOBS, { metadata: { name }, spec: { template } });
    await sleep((jobDurationUs + podLifetimeUs) / 1000);
    await this.delete(`${JOBS}/${name}?propagationPolicy=Background`);
  }

  private async deploy(namespace: string, name: string): Promise<void> {
    const { replicas, services } = this.options;
    const [metadata, labels] = [{ name }, { app: name }];
    const template = { metadata: { labels }, spec: podSpec('app:v1') };
    if (services)
      await this.create(servicesIn(namespace), { metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
    await this.create(deploymentsIn(namespace), {
      metadata,
      spec: { replicas, selector: { matchLabels: labels }, template },
    });
  }

  private configMap(count: number) {
    const { objects, sizeBytes } = this.options.probe!;
    return { metadata: { name: `probe-${count % objects}` }, data: { value: String(nowUs()).padEnd(sizeBytes) } };
  }

  private create(path: string, body: object): Promise<void> {
    return this.callWithRetries({ method: 'POST', path, body });
  }

  private delete(path: string): Promise<void> {
    return this.callWithRetries({ method: 'DELETE', path });
  }

  private async callWithRetries(request: ApiRequest, user = ORDINARY_USER): Promise<void> {
    while (!(await this.call(request, user))) await sleep(RETRY_MS);
  }

  /** @returns false if the call has failed. A retry that finds its work done (404 or 409) has not. */
  private async call(request: ApiRequest, user: string): Promise<boolean> {
    const { timeoutUs } = this.options.users;
    const client = new RealApiClient({ port: USERS_PORT, ...this.plane.credentials(user) });
    const sentUs = nowUs();
    const { status } = await client.call(
      timeoutUs === undefined ? request : { ...request, timeoutMs: timeoutUs / 1000 },
    );
    client.close();
    const hasFailed = ![200, 201, 202, 404, 409].includes(status);
    this.calls.push({ sentUs, atUs: nowUs(), isProbe: request.method === 'PUT', hasFailed });
    return !hasFailed;
  }
}

/** Calls `action` with 0, 1, 2 and so on until the trial's process ends, without waiting for it. */
async function atRate(perSec: number, action: (count: number) => unknown): Promise<void> {
  const startUs = nowUs();
  for (let count = 0; perSec > 0; count++) {
    await sleepUntil(startUs + (count * 1e6) / perSec);
    action(count);
  }
}
