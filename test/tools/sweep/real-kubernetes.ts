import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { COMPONENTS, ControlPlane, type KubernetesPrograms } from '../../../src/tools/verify/real/control-plane.ts';
import { execFile } from '../../processes.ts';
import { RealServers } from '../import/real-servers.ts';
import { Kubelet } from './kubelet.ts';

const PROGRAMS = Object.fromEntries(['kube-apiserver', ...COMPONENTS, 'openssl'].map((name) => [name, name]));

/** The control plane of a Kubernetes cluster at 127.0.0.1. Its one node runs containers as processes of this machine. */
export class RealKubernetes {
  private readonly servers = new RealServers();
  /** The environment variables that point kubectl at this cluster. */
  readonly env: NodeJS.ProcessEnv;
  private kubelet?: Kubelet;

  constructor(env: NodeJS.ProcessEnv) {
    this.env = { ...env, KUBECACHEDIR: join(this.servers.processes.folder, 'cache') };
  }

  /** @param volumes the folder in which each volume gets a subfolder */
  async start(volumes: string): Promise<void> {
    const plane = await ControlPlane.prepare({
      processes: this.servers.processes,
      programs: PROGRAMS as KubernetesPrograms,
      etcdServers: [await this.servers.etcd(1)],
      flags: {
        'kube-apiserver': ['--disable-admission-plugins=ServiceAccount'],
        'kube-controller-manager': ['--controllers=job', '--leader-elect=false'],
      },
    });
    this.env['KUBECONFIG'] = plane.kubeconfig(0);
    await plane.startApiserver(0);
    plane.start(0, 'kube-controller-manager');
    mkdirSync(volumes);
    this.kubelet = new Kubelet(this, volumes);
  }

  /** @returns what kubectl prints */
  async kubectl(...args: readonly string[]): Promise<string> {
    const { stdout } = await execFile('kubectl', args, { env: this.env });
    return stdout.trim();
  }

  async stop(): Promise<void> {
    await this.kubelet?.stop();
    await this.servers.stop();
  }
}
