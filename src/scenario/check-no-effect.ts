/*
 * Warns of *disabled* settings: they are valid, but another setting leaves them without effect. For example, the members' own disks
 * are not used with `shared-disk`. A sweep reports such a setting only if it is disabled in every cell (sweep/axis-errors.ts).
 */

import { optionProblems, optionValues } from '../engine/index.ts';
import { pickLeaderForecast } from '../model/client/balancers/pick-leader-forecast.ts';
import type { CheckContext } from './check-context.ts';
import { lineToPaste, type SettingExample } from './examples.ts';
import { isMap, type KeyPath, parsePath, valueAt } from './path.ts';

/** Settings that are disabled for one reason. Those that the scenario does not write are ignored. */
interface Disabled {
  readonly paths: readonly string[];
  /** Continues the sentence `has no effect`. */
  readonly reason: string;
  /** Whether they have their default value, which asks for nothing and so needs no warning. */
  readonly isAtDefault?: boolean;
  /** Whether a part of them still applies, so that a sweep may vary them. */
  readonly isPartial?: boolean;
  readonly hint?: string;
  /** The setting that would give them an effect. */
  readonly enabledBy?: SettingExample;
}

/** @returns the paths of all disabled settings, whether or not the scenario writes them */
export function checkNoEffect(context: CheckContext): readonly string[] {
  const { data, add } = context;
  const disabled = [...byCluster(context), ...byWorkload(context)];
  for (const { paths, reason, hint = 'remove it', enabledBy } of disabled.filter((each) => !each.isAtDefault)) {
    for (const path of paths.map((each) => parsePath(each)!).filter((each) => isSet(data, each))) {
      add({
        path,
        message: `has no effect${reason}`,
        advise: (place) =>
          enabledBy ? { hint: `${hint}, or write:`, examples: [lineToPaste(enabledBy, place)] } : { hint },
        isWarning: true,
        isDisabled: true,
      });
    }
  }
  return disabled.filter(({ isPartial }) => !isPartial).flatMap(({ paths }) => paths);
}

/** An empty map and `false` ask for nothing. */
function isSet(data: unknown, path: KeyPath): boolean {
  const value = valueAt(data, path);
  return isMap(value) ? Object.keys(value).length > 0 : Boolean(value);
}

function* byCluster({ file, members = [], isInvalid }: CheckContext): Generator<Disabled> {
  const { cluster } = file;
  if (cluster === undefined) return;
  const memberPaths = members.map((_, i) => `cluster.members[${i}]`);

  if (cluster.sharedDisk) {
    const [sharedDisk, ...otherDisks] = members.map(({ disk }) => disk ?? cluster.disk);
    // The CPU time of an fdatasync is spent by the member that calls it, so each member keeps its own `sync-cpu`.
    const device = (disk: typeof sharedDisk): string => JSON.stringify({ ...disk, syncUs: undefined });
    for (const [i, disk] of otherDisks.entries()) {
      const isPartial = disk?.syncUs !== cluster.disk?.syncUs;
      yield {
        paths: [`${memberPaths[i + 1]}.disk`],
        reason: `${isPartial ? ' apart from its sync-cpu' : ''}: with shared-disk, all members write to the first member's disk`,
        isAtDefault: device(disk) === device(sharedDisk),
        isPartial,
        enabledBy: { path: ['cluster', 'shared-disk'], value: false },
      };
    }
  }

  const clientCpu = ['cluster.client-cpu.cores', 'cluster.client-cpu.speed'];
  if (cluster.sharedCores !== undefined) {
    const cores = ['cluster', ...memberPaths].map((owner) => `${owner}.cpu.cores`);
    const ofOthers = memberPaths.slice(1).flatMap((member) => [`${member}.cpu.speed`, `${member}.cpu.neighbours`]);
    yield {
      paths: [...cores, ...ofOthers, ...clientCpu],
      reason: ": with shared-cores, everything runs on those cores, at the first member's speed",
      hint: 'remove it, or remove cluster.shared-cores',
    };
  } else if (!isInvalid('cluster.shared-cores')) {
    yield {
      paths: ['cluster.switch'],
      reason: ' without shared-cores, on which the switch would run',
      enabledBy: { path: ['cluster', 'shared-cores'], value: 4 },
    };
  }

  if (cluster.topology === 'stacked') {
    // The forecaster and the tool of the fault `overload` have hosts of their own, with the clients' CPU.
    const hasOtherClientHost =
      file.client?.balancer?.name === pickLeaderForecast.name ||
      file.faults?.some((fault) => fault?.action === 'overload');
    yield {
      paths: ['network.clients', ...(hasOtherClientHost || cluster.sharedCores !== undefined ? [] : clientCpu)],
      reason: ": in the stacked topology, the clients run on the members' hosts",
      enabledBy: { path: ['cluster', 'topology'], value: 'external' },
    };
  }
}

function* byWorkload({ file, choices }: CheckContext): Generator<Disabled> {
  const workload = choices.workloads.find(({ name }) => name === file.workload?.kind);
  if (workload?.ignoresBalancer) {
    yield {
      paths: ['client.balancer', 'client.proxy'],
      reason: `: ${workload.name} connects each client directly to one member`,
      hint: 'remove it; the workload closed-loop sends such a load through the balancer',
    };
  } else if (file.client?.proxy) {
    yield {
      paths: ['client.keepalive-time', 'client.keepalive-timeout'],
      reason: ' behind the proxy, which has its own keepalives to the members',
      enabledBy: { path: ['client', 'proxy'], value: false },
    };
  }

  // The user has already been told about options that do not fit.
  const written = file.workload?.options;
  if (workload === undefined || written === undefined) return;
  const { name, options: declared = {} } = workload;
  if (optionProblems(declared, written).length > 0) return;
  const options = optionValues(declared, written);

  if (workload.ignoresRequestTimeout) {
    yield {
      paths: ['client.request-timeout'],
      reason: `: ${name} sends its requests without a deadline`,
      isAtDefault: !file.client?.requestTimeoutUs,
    };
  }
  if (workload.usesOneClientHost?.(options)) {
    yield {
      paths: ['cluster.apiservers'],
      reason: `: ${name} sends all requests from the first client host`,
      isAtDefault: file.cluster?.apiservers === 1,
      hint: 'remove it; the workloads closed-loop and open-loop use all client hosts',
    };
  }
  for (const { option, reason, enabledBy } of workload.disabledOptions?.(options) ?? []) {
    const example = enabledBy && { path: ['workload', enabledBy.option], value: enabledBy.value };
    yield {
      paths: [`workload.${option}`],
      reason: ` ${reason}`,
      isAtDefault: option in declared && written[option] === declared[option]!.default,
      ...(example && { enabledBy: example }),
    };
  }
}
