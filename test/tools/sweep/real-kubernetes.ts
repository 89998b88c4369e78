import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execFile } from '../../processes.js';
import { freePorts, RealServers, until } from '../import/real-servers.js';
import { Kubelet } from './kubelet.js';

/** The control plane of a Kubernetes cluster at 127.0.0.1. Its one node runs containers as processes of this machine. */
export class RealKubernetes {
  /** Certificates and settings. */
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-kubernetes-'));
  private readonly servers = new RealServers();
  /** With these, kubectl talks to this cluster. */
  readonly env: NodeJS.ProcessEnv;
  private kubelet?: Kubelet;

  constructor(env: NodeJS.ProcessEnv) {
    this.env = { ...env, KUBECONFIG: join(this.folder, 'config.json'), KUBECACHEDIR: join(this.folder, 'cache') };
  }

  /** @param volumes gets a folder per volume */
  async start(volumes: string): Promise<void> {
    const [etcd] = await this.servers.etcd(1);
    const [port] = await freePorts(1);
    const config = this.env['KUBECONFIG']!;
    const token = 'secret';
    const named = (kind: string, value: object) => ({ [`${kind}s`]: [{ name: 'test', [kind]: value }] });
    const settings = {
      ...named('cluster', { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true }),
      ...named('user', { token }),
      ...named('context', { cluster: 'test', user: 'test' }),
      'current-context': 'test',
    };
    writeFileSync(config, JSON.stringify(settings));
    const tokens = join(this.folder, 'tokens.csv');
    writeFileSync(tokens, `${token},test,test,system:masters\n`);
    const key = join(this.folder, 'key.pem');
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(key, privateKey.export({ type: 'pkcs8', format: 'pem' }));
    this.servers.start('kube-apiserver', 'apiserver', [
      ...[`--etcd-servers=${etcd}`, '--bind-address=127.0.0.1', `--secure-port=${port}`],
      ...[`--cert-dir=${join(this.folder, 'certificates')}`, `--token-auth-file=${tokens}`],
      ...['--service-account-issuer=https://127.0.0.1', `--service-account-key-file=${key}`],
      ...[`--service-account-signing-key-file=${key}`, '--disable-admission-plugins=ServiceAccount'],
    ]);
    await until(async () => (await this.kubectl('get', '--raw', '/readyz')) === 'ok');
    const only = ['--controllers=job', '--leader-elect=false', '--secure-port=0'];
    this.servers.start('kube-controller-manager', 'controllers', [`--kubeconfig=${config}`, ...only]);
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
    rmSync(this.folder, { recursive: true, force: true });
  }
}
