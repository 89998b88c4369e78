/*
 * The *probe*: a synthetic user that measures the availability of the Kubernetes API (not a kubelet's health probe). It calls
 * at fixed rates without retries, and holds watches. Its *gap* metrics are the longest times without a successful write, and
 * without a watch event.
 */

import { type OptionValue, type Process, sleep, spawn } from '../../../engine/index.ts';
import type { ApiCall, ApiCallResult } from '../apiserver/api-call.ts';
import { ApiClient } from '../apiserver/api-client.ts';
import { type ApiRoute, ApiWatch } from '../apiserver/api-watch.ts';
import { LongestGap } from '../longest-gap.ts';
import type { WorkloadEnv } from '../workload.ts';
import type { ApiserverPool } from './apiserver-pool.ts';
import { atRate } from './at-rate.ts';
import type { ObjectToCreate } from './objects-at-start.ts';
import type { OPTIONS } from './options.ts';
import type { Records } from './records/cluster-metrics.ts';

type ProbeOptions = OptionValue<typeof OPTIONS.probe>;

interface ProbeParts {
  readonly env: WorkloadEnv;
  readonly options: ProbeOptions;
  readonly pool: ApiserverPool;
  readonly records: Records;
  /** Gives each client its route to the API. */
  readonly newRoute: () => ApiRoute;
  /** The route of each pair of watches (pods and ConfigMaps). */
  readonly watched: readonly ApiRoute[];
  readonly timeoutUs: number | undefined;
}

/** The probe's pause before it watches again, µs. */
const REWATCH_US = 1_000_000;
const PREFIX = '/registry/configmaps/default/probe-';

const nameOf = (number: number): string => `default/probe-${number + 1}`;

/** The delay of the probe's reads: half an update period. It decides how long a consistent list waits for the watch cache. */
export function readOffsetUs(updatesPerSec: number | undefined): number {
  return updatesPerSec === undefined ? 0 : Math.round(0.5e6 / updatesPerSec);
}

/** The ConfigMaps that a probe updates. */
export function probeObjects({ objects, sizeBytes }: ProbeOptions): readonly ObjectToCreate[] {
  return Array.from({ length: objects }, (_, i) => ({
    resource: 'configmaps',
    name: nameOf(i),
    state: {},
    sizeBytes,
  }));
}

export class Probe {
  private readonly parts: ProbeParts;
  private readonly watches = { closed: 0, refused: 0 };

  constructor(parts: ProbeParts) {
    this.parts = parts;
  }

  start(): void {
    const { updatesPerSec, listsPerSec, getsPerSec, watches } = this.parts.options;
    if (updatesPerSec !== undefined) this.startUpdates(updatesPerSec);
    const offsetUs = readOffsetUs(updatesPerSec);
    if (listsPerSec !== undefined) this.startReads(listsPerSec, offsetUs, (call) => call.list('pods', 0));
    if (getsPerSec !== undefined)
      this.startReads(getsPerSec, offsetUs, (call) => call.get('serviceaccounts', 'default/default'));
    if (watches) this.startWatches();
  }

  private startUpdates(perSec: number): void {
    const { env, options } = this.parts;
    const client = this.newClient();
    const writeGap = new LongestGap(env);
    env.atEnd(() => writeGap.report('user_write_gap', 's'));
    const change = { change: (state: unknown) => state, sizeOf: () => options.sizeBytes };
    atRate(env.simulator, perSec, (count) => {
      const update = client.call((call) => call.update('configmaps', nameOf(count % options.objects), change));
      spawn(update, ({ kind }) => kind === 'ok' && writeGap.note());
    });
  }

  private startReads(perSec: number, offsetUs: number, request: (call: ApiCall) => Process<ApiCallResult>): void {
    const { simulator } = this.parts.env;
    const client = this.newClient();
    spawn(sleep(simulator, offsetUs), () => atRate(simulator, perSec, () => spawn(client.call(request))));
  }

  private startWatches(): void {
    const { env, pool, options, watched } = this.parts;
    const gaps: LongestGap[] = [];
    for (const route of watched) {
      this.newWatch('pods', route).open();
      const eventGap = options.updatesPerSec === undefined ? undefined : new LongestGap(env);
      const watch = this.newWatch('configmaps', route);
      watch.open();
      if (eventGap === undefined) continue;
      gaps.push(eventGap);
      pool.forEvery((each) =>
        each.listen(
          'configmaps',
          ({ kv }) => watch.at === each && !route.isCutOff?.(each) && kv.key.startsWith(PREFIX) && eventGap.note(),
        ),
      );
    }
    env.atEnd(() => {
      env.report('user_watches_closed', 'count', this.watches.closed);
      env.report('user_watches_refused', 'count', this.watches.refused);
      gaps.toSorted((a, b) => b.lengthUs - a.lengthUs)[0]?.report('user_watch_gap', 's');
    });
  }

  private newWatch(resource: string, route: ApiRoute): ApiWatch {
    const { env, records } = this.parts;
    const record = (what: 'closed' | 'refused' | 'listed'): void => {
      if (what !== 'listed') this.watches[what]++;
      records.apiservers.clientWatch(what);
    };
    return new ApiWatch({
      simulator: env.simulator,
      resource,
      ...route,
      record,
      isOn: () => true,
      pauseUs: REWATCH_US,
    });
  }

  /** Creates the client for one verb, so that each verb has its own connection. */
  private newClient(): ApiClient {
    const { env, records, newRoute, timeoutUs, options } = this.parts;
    const { maxInFlight } = options;
    const parts = { simulator: env.simulator, record: records.api, ...newRoute(), timeoutUs, maxInFlight };
    return new ApiClient({ ...parts, caller: 'probe' });
  }
}
