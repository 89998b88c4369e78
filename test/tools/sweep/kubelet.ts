import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Outcome, start } from '../../cli/invoke.ts';
import { type ChildProcess, spawn } from '../../processes.ts';
import type { RealKubernetes } from './real-kubernetes.ts';

/** The pod fields that this kubelet reads. The pod's only container runs etcdsim. */
interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly containers: readonly [Container];
    readonly volumes?: readonly Volume[];
  };
  readonly status: { readonly phase: string };
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly args: readonly string[];
  readonly env?: readonly { readonly name: string; readonly valueFrom: { readonly fieldRef: { fieldPath: string } } }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

interface Volume {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly persistentVolumeClaim?: { readonly claimName: string };
}

/** Does a kubelet's work without containers: runs one pod after the other as a process, and reports how it ended. */
export class Kubelet {
  private readonly watch: ChildProcess;
  private readonly done: Promise<void>;
  private readonly cluster: RealKubernetes;
  private readonly volumes: string;

  /** @param volumes holds a folder per volume */
  constructor(cluster: RealKubernetes, volumes: string) {
    this.cluster = cluster;
    this.volumes = volumes;
    // One pod per line, whenever it changes.
    const args = ['get', 'pods', '--watch', '--output=jsonpath={}{"\\n"}'];
    const watch = spawn('kubectl', args, { env: cluster.env, stdio: ['ignore', 'pipe', 'ignore'] });
    this.watch = watch;
    this.done = this.runAll(createInterface(watch.stdout));
  }

  private async runAll(lines: AsyncIterable<string>): Promise<void> {
    const started = new Set<string>();
    for await (const line of lines) {
      const pod: Pod = JSON.parse(line);
      const { name, uid } = pod.metadata;
      if (pod.status.phase !== 'Pending' || started.has(uid)) continue;
      started.add(uid);
      const status = statusOf(pod, await this.run(pod));
      await this.cluster.kubectl('patch', 'pod', name, '--subresource=status', `--patch=${JSON.stringify({ status })}`);
    }
  }

  private async run(pod: Pod): Promise<Outcome> {
    const [{ args, env = [], volumeMounts = [] }] = pod.spec.containers;
    const values = env.map(({ name, valueFrom }) => [`$(${name})`, fieldOf(pod, valueFrom.fieldRef.fieldPath)]);
    const paths = volumeMounts.map(async ({ name, mountPath }) => {
      const volume = pod.spec.volumes?.find((each) => each.name === name);
      return [`${mountPath}/`, `${await this.folderOf(volume!)}/`];
    });
    const replaced = [...values, ...(await Promise.all(paths))] as [string, string][];
    return start(args.map((arg) => replaced.reduce((text, [from, to]) => text.replaceAll(from, to), arg))).ended;
  }

  private async folderOf({ configMap, persistentVolumeClaim }: Volume): Promise<string> {
    const folder = join(this.volumes, configMap?.name ?? persistentVolumeClaim!.claimName);
    mkdirSync(folder, { recursive: true });
    if (configMap) {
      const { data } = JSON.parse(await this.cluster.kubectl('get', 'configmap', configMap.name, '--output=json'));
      for (const [name, text] of Object.entries<string>(data)) writeFileSync(join(folder, name), text);
    }
    return folder;
  }

  async stop(): Promise<void> {
    this.watch.kill();
    await this.done;
  }
}

/** @param path such as `metadata.labels['name']` */
function fieldOf(pod: Pod, path: string): string {
  const label = /^metadata\.labels\['(.+)'\]$/.exec(path)?.[1];
  return pod.metadata.labels[label!]!;
}

function statusOf({ spec }: Pod, { exitCode }: Outcome) {
  const [{ name, image }] = spec.containers;
  const state = { terminated: { exitCode } };
  return {
    phase: exitCode === 0 ? 'Succeeded' : 'Failed',
    containerStatuses: [{ name, image, imageID: '', ready: false, restartCount: 0, state }],
  };
}
