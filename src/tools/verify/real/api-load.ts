/*
 * Sends a scenario's user traffic to real kube-apiservers, and records each call, so that it can be compared with the simulation.
 *
 * The *probe* is a synthetic user that updates, lists and gets objects at fixed rates. The *operator* updates custom resources. A
 * *machine* is a control plane node with one API server, given by its index.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { OptionValues } from '../../../engine/index.ts';
import type { OPTIONS } from '../../../model/workload/kubernetes/options.ts';
import { readOffsetUs } from '../../../model/workload/kubernetes/probe.ts';
import type { ApiRequest, RealApiClient } from './api-client.ts';
import { nowUs, sleepUntil, TrialFailed } from './clock.ts';
import type { ControlPlane } from './control-plane.ts';
import type { RealRequest } from './workload.ts';

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const PODS = '/api/v1/pods';
/** What a stored ConfigMap takes besides its data, bytes. */
const METADATA_BYTES = 300;
const CREATES_AT_ONCE = 20;

/** A set of ConfigMaps that are updated round robin. ConfigMaps stand in for custom resources too. */
interface Objects {
  readonly prefix: string;
  readonly count: number;
  readonly sizeBytes: number;
}

/** Calls of one verb, evenly spaced. */
interface Calls {
  readonly verb: 'update' | 'list' | 'get';
  readonly perSec: number | undefined;
  /** The time from the start to the first call. */
  readonly offsetUs?: number;
  /** The size of the object that each call writes to etcd. */
  readonly bytes?: number;
  readonly request: (number: number) => ApiRequest;
}

/** What the users of a real control plane send: the scenario's probe, its lists of pods and its updates of custom resources. */
export class ApiLoad {
  private readonly plane: ControlPlane;
  private readonly options: OptionValues<typeof OPTIONS>;
  private readonly objects: readonly [probe: Objects, operator: Objects];
  private readonly requests: { -readonly [Key in keyof RealRequest]: RealRequest[Key] }[] = [];
  private isOver = false;

  constructor(plane: ControlPlane, options: OptionValues<typeof OPTIONS>) {
    const { probe, customResources, customResourceSizeBytes } = options;
    this.plane = plane;
    this.options = options;
    this.objects = [
      { prefix: 'probe', count: probe?.objects ?? 0, sizeBytes: probe?.sizeBytes ?? 0 },
      { prefix: 'widget', count: customResources, sizeBytes: customResourceSizeBytes },
    ];
  }

  /** Creates the objects. @throws TrialFailed */
  async prepare(): Promise<void> {
    const client = this.plane.client(0);
    for (const objects of this.objects) {
      let created = 0;
      const create = async (): Promise<void> => {
        while (created < objects.count) {
          const body = configMap(objects, created++);
          const { status, text } = await client.call({ method: 'POST', path: CONFIG_MAPS, body });
          if (status !== 201) throw new TrialFailed(`a ConfigMap cannot be created: ${text}`);
        }
      };
      await Promise.all(Array.from({ length: CREATES_AT_ONCE }, create));
    }
    if (!this.options.probe?.watches) return;
    for (const machine of this.machines) for (const path of [CONFIG_MAPS, PODS]) void this.watch(machine, path);
  }

  async run(startUs: number): Promise<void> {
    const { probe, podListsPerSec, customResourceUpdatesPerSec } = this.options;
    const updates = (objects: Objects, perSec: number | undefined): Calls => ({
      verb: 'update',
      perSec: objects.count > 0 ? perSec : undefined,
      bytes: objects.sizeBytes,
      request(number) {
        const body = configMap(objects, objects.count + number);
        return { method: 'PUT', path: `${CONFIG_MAPS}/${body.metadata.name}`, body };
      },
    });
    const account = { path: '/api/v1/namespaces/default/serviceaccounts/default' };
    const offsetUs = readOffsetUs(probe?.updatesPerSec);
    const all: readonly Calls[] = [
      updates(this.objects[0], probe?.updatesPerSec),
      { verb: 'list', perSec: probe?.listsPerSec, offsetUs, request: () => ({ path: PODS }) },
      { verb: 'get', perSec: probe?.getsPerSec, offsetUs, request: () => account },
      updates(this.objects[1], customResourceUpdatesPerSec),
      { verb: 'list', perSec: podListsPerSec, request: () => ({ path: `${PODS}?limit=500` }) },
    ];
    await Promise.all(all.map((calls) => this.send(calls, startUs)));
  }

  end(): readonly RealRequest[] {
    this.isOver = true;
    return this.requests.map((request) => ({ ...request }));
  }

  /** The indexes of the API servers that the users call, round robin. */
  private get machines(): readonly number[] {
    const chosen = this.options.users?.apiserver;
    return chosen === undefined ? this.plane.machines : [chosen - 1];
  }

  private async send({ verb, perSec, offsetUs = 0, bytes = 0, request }: Calls, startUs: number): Promise<void> {
    if (perSec === undefined) return;
    const { machines } = this;
    const clients: readonly RealApiClient[] = machines.map((machine) => this.plane.client(machine));
    const timeoutUs = this.options.users?.timeoutUs;
    await sleepUntil(startUs + offsetUs);
    for (let number = 0; !this.isOver; number++) {
      const clientIndex = number % clients.length;
      const record: (typeof this.requests)[number] = {
        client: 'user',
        kind: verb,
        isWrite: verb === 'update',
        bytes,
        sentUs: nowUs() - startUs,
        endedUs: undefined,
        member: `apiserver${machines[clientIndex]! + 1}`,
        error: undefined,
      };
      this.requests.push(record);
      const deadline = timeoutUs ? { timeoutMs: timeoutUs / 1000 } : {};
      void clients[clientIndex]!.call({ ...request(number), ...deadline }).then(({ status, text }) => {
        record.endedUs = nowUs() - startUs;
        if (status !== 200) record.error = `${status}: ${/"message":"((?:[^"\\]|\\.)*)"/.exec(text)?.[1] ?? text}`;
      });
      await sleepUntil(startUs + offsetUs + ((number + 1) * 1e6) / perSec);
    }
  }

  /** Keeps a watch open only to load the API server; its events are discarded. */
  private async watch(machine: number, path: string): Promise<void> {
    const client = this.plane.client(machine);
    for (; !this.isOver; await sleep(1000)) await client.call({ path: `${path}?watch=1&resourceVersion=0` }, () => {});
  }
}

/** The body of write number `number` to a set of objects. Its data is unique, so that no update is a no-op. */
function configMap({ prefix, count, sizeBytes }: Objects, number: number) {
  const data = { value: String(number).padEnd(sizeBytes - METADATA_BYTES) };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `${prefix}-${number % count}` }, data };
}
