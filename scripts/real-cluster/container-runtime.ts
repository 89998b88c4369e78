/*
 * A stand-in for one node's container runtime. It serves the Container Runtime Interface (CRI) to a real kubelet, but only keeps
 * records: no container runs. A *sandbox* here is CRI's word for the environment that a pod's containers share.
 */

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type handleUnaryCall, Server, ServerCredentials, status } from '@grpc/grpc-js';
import protobuf from 'protobufjs';

/** The annotation that makes a pod's container exit by itself after so many ms. */
export const RUN_TIME_ANNOTATION = 'runs-for-ms';

/** Only the fields that a kubelet needs. What is just handed back stays encoded. Source of the numbers: k8s.io/cri-api, api.proto. */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message Empty {}
  message Id { string id = 1; }
  message Count { uint64 value = 1; }
  message Version { string version = 1; string name = 2; string release = 3; string api = 4; }
  message Condition { string type = 1; bool status = 2; }
  message Status { message Runtime { repeated Condition conditions = 1; } Runtime status = 1; }
  message Disk { int64 timestamp = 1; Id mount_point = 2; Count used_bytes = 3; Count inodes = 4; }
  message Disks { Disk images = 1; Disk containers = 2; }
  message Image { message Info { string id = 1; uint64 size = 4; } Info image = 1; }
  message ImageQuery { Id image = 1; }

  message NewSandbox {
    message Config { bytes metadata = 1; map<string, string> labels = 6; map<string, string> annotations = 7; }
    Config config = 1;
  }
  message SandboxQuery { message Filter { string id = 1; Count state = 2; map<string, string> labels = 3; } Filter filter = 1; }
  message Sandboxes {
    message Item {
      string id = 1; bytes metadata = 2; int32 state = 3; int64 created_ns = 4; map<string, string> labels = 5;
      map<string, string> annotations = 6;
    }
    repeated Item items = 1;
  }
  message SandboxStatus {
    message Linux { message Namespaces { Empty options = 2; } Namespaces namespaces = 1; }
    message Network { string ip = 1; }
    message Item {
      string id = 1; bytes metadata = 2; int32 state = 3; int64 created_ns = 4; Network network = 5; Linux linux = 6;
      map<string, string> labels = 7; map<string, string> annotations = 8;
    }
    Item status = 1;
  }

  message NewContainer {
    message Config { bytes metadata = 1; Id image = 2; map<string, string> labels = 9; map<string, string> annotations = 10; }
    string id = 1; Config config = 2;
  }
  message ContainerQuery {
    message Filter { string id = 1; Count state = 2; string sandbox_id = 3; map<string, string> labels = 4; }
    Filter filter = 1;
  }
  message Containers {
    message Item {
      string id = 1; string sandbox_id = 2; bytes metadata = 3; Id image = 4; string image_ref = 5; int32 state = 6;
      int64 created_ns = 7; map<string, string> labels = 8; map<string, string> annotations = 9;
    }
    repeated Item items = 1;
  }
  message ContainerStatus {
    message Item {
      string id = 1; bytes metadata = 2; int32 state = 3; int64 created_ns = 4; int64 started_ns = 5; int64 finished_ns = 6;
      Id image = 8; string image_ref = 9; map<string, string> labels = 12; map<string, string> annotations = 13;
      string log_path = 15;
    }
    Item status = 1;
  }
`);

const SANDBOX_STOPPED = 1;
const CONTAINER = { running: 1, exited: 2 } as const;

type Labels = Readonly<Record<string, string>>;

/** A sandbox or a container. Its state begins at 0, which means ready for a sandbox and created for a container. */
interface Item {
  readonly id: string;
  readonly sandboxId?: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  state: number;
}

/** The fields of all requests in one type. */
interface Request {
  readonly id: string;
  readonly image: { readonly id: string };
  readonly config: Pick<Item, 'labels' | 'annotations'> & Pick<Request, 'image'>;
  readonly filter: (Pick<Item, 'id' | 'sandboxId' | 'labels'> & { readonly state: { value: number } | null }) | null;
}

type Method = readonly [requestType: string, responseType: string, handle: (request: Request) => unknown];

const nowNs = (): number => Date.now() * 1e6;
const NO_OPERATION: Method = ['Empty', 'Empty', () => {}];
const DISK = { timestamp: 1, mountPoint: { id: '/run' }, usedBytes: { value: 1 }, inodes: { value: 1 } };

const IMAGE_METHODS: Readonly<Record<string, Method>> = {
  ListImages: NO_OPERATION,
  ImageFsInfo: ['Empty', 'Disks', () => ({ images: DISK, containers: DISK })],
  ImageStatus: ['ImageQuery', 'Image', ({ image }) => ({ image: { id: image.id, size: 1 } })],
};

export class ContainerRuntime {
  private readonly sandboxes = new Map<string, Item>();
  private readonly containers = new Map<string, Item>();
  private readonly node: number;
  private readonly delayMs: number;
  private addressCount = 0;

  /** @param parts.delayMs the time to start or to stop a pod */
  constructor({ node, delayMs }: { readonly node: number; readonly delayMs: number }) {
    this.node = node;
    this.delayMs = delayMs;
  }

  listen(endpoint: string): Promise<void> {
    const server = new Server({ 'grpc.enable_channelz': 0 });
    register(server, 'ImageService', IMAGE_METHODS);
    register(server, 'RuntimeService', this.methods());
    return new Promise((resolve, reject) =>
      server.bindAsync(endpoint, ServerCredentials.createInsecure(), (error) => (error ? reject(error) : resolve())),
    );
  }

  /** Stops all pods, as a power loss does. */
  stopAll(): void {
    this.containers.forEach(exitContainer);
    this.sandboxes.forEach(stopSandbox);
  }

  private methods(): Readonly<Record<string, Method>> {
    const { sandboxes, containers } = this;
    const conditions = ['RuntimeReady', 'NetworkReady'].map((type) => ({ type, status: true }));
    return {
      Version: ['Empty', 'Version', () => ({ version: '0.1.0', name: 'stand-in', release: '1.0.0', api: 'v1' })],
      Status: ['Empty', 'Status', () => ({ status: { conditions } })],
      RuntimeConfig: NO_OPERATION,
      ListContainerStats: NO_OPERATION,
      ReopenContainerLog: NO_OPERATION,
      RunPodSandbox: ['NewSandbox', 'Id', (request) => this.runSandbox(request)],
      StopPodSandbox: ['Id', 'Empty', ({ id }) => sandboxes.has(id) && stopSandbox(find(sandboxes, id))],
      RemovePodSandbox: ['Id', 'Empty', ({ id }) => sandboxes.delete(id)],
      PodSandboxStatus: ['Id', 'SandboxStatus', ({ id }) => ({ status: find(sandboxes, id) })],
      ListPodSandbox: ['SandboxQuery', 'Sandboxes', ({ filter }) => ({ items: matching(sandboxes, filter) })],
      CreateContainer: ['NewContainer', 'Id', (request) => this.createContainer(request)],
      StartContainer: ['Id', 'Empty', ({ id }) => this.startContainer(find(containers, id))],
      StopContainer: ['Id', 'Empty', ({ id }) => sleep(this.delayMs, find(containers, id)).then(exitContainer)],
      RemoveContainer: ['Id', 'Empty', ({ id }) => containers.delete(id)],
      ContainerStatus: ['Id', 'ContainerStatus', ({ id }) => ({ status: find(containers, id) })],
      ListContainers: ['ContainerQuery', 'Containers', ({ filter }) => ({ items: matching(containers, filter) })],
    };
  }

  private async runSandbox({ config }: Request): Promise<Item> {
    await sleep(this.delayMs);
    // The address only appears in the pod's status and in endpoints.
    const host = ++this.addressCount;
    const ip = `10.${128 + this.node}.${host >> 8}.${host % 256}`;
    return add(this.sandboxes, config, { network: { ip }, linux: { namespaces: { options: {} } } });
  }

  private createContainer({ id, config }: Request): Item {
    return add(this.containers, config, { sandboxId: id, imageRef: config.image.id, logPath: '/var/lib/logs/none' });
  }

  private startContainer(container: Item): void {
    Object.assign(container, { state: CONTAINER.running, startedNs: nowNs() });
    const runTimeMs = find(this.sandboxes, container.sandboxId!).annotations[RUN_TIME_ANNOTATION];
    if (runTimeMs !== undefined) setTimeout(exitContainer, Number(runTimeMs), container);
  }
}

function add(items: Map<string, Item>, config: Request['config'], otherFields: object): Item {
  const item = { ...config, ...otherFields, id: randomBytes(32).toString('hex'), state: 0, createdNs: nowNs() };
  items.set(item.id, item);
  return item;
}

function find(items: ReadonlyMap<string, Item>, id: string): Item {
  const item = items.get(id);
  if (item === undefined) throw Object.assign(new Error(`${id} does not exist`), { code: status.NOT_FOUND });
  return item;
}

function matching(items: ReadonlyMap<string, Item>, filter: Request['filter']): readonly Item[] {
  if (filter === null) return [...items.values()];
  return [...items.values()].filter(
    (item) =>
      (!filter.id || item.id === filter.id) &&
      (!filter.sandboxId || item.sandboxId === filter.sandboxId) &&
      (!filter.state || item.state === filter.state.value) &&
      Object.entries(filter.labels).every(([name, value]) => item.labels[name] === value),
  );
}

function stopSandbox(sandbox: Item): void {
  Object.assign(sandbox, { state: SANDBOX_STOPPED, network: {} });
}

function exitContainer(container: Item): void {
  if (container.state !== CONTAINER.exited) Object.assign(container, { state: CONTAINER.exited, finishedNs: nowNs() });
}

function register(server: Server, service: string, methods: Readonly<Record<string, Method>>): void {
  for (const [name, [requestType, responseType, handle]] of Object.entries(methods)) {
    const [input, output] = [root.lookupType(requestType), root.lookupType(responseType)];
    const serve: handleUnaryCall<Request, object> = ({ request }, respond) => {
      Promise.resolve(request)
        .then(handle)
        .then((response) => respond(null, Object(response)), respond);
    };
    const encode = (response: object) => Buffer.from(output.encode(response).finish());
    const decode = (bytes: Buffer) => input.toObject(input.decode(bytes), { longs: Number, defaults: true }) as Request;
    server.register(`/runtime.v1.${service}/${name}`, serve, encode, decode, 'unary');
  }
}
