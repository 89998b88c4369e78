import type { Process } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import { retryQueue } from '../../apiserver/work-queue.ts';
import { EventRecorder } from '../event-recorder.ts';
import { isReady, type JobState, type PodState, SIZE_BYTES, stateOf } from '../object-state.ts';
import { createPod, PODS } from '../pods.ts';
import { JOB_BATCH_US, WORKERS } from '../timing.ts';
import type { Informer } from './informer.ts';

const JOBS = '/registry/jobs/';

interface JobControllerParts {
  readonly client: ApiClient;
  readonly jobs: Informer;
  readonly pods: Informer;
  /** Whether each pod has a finalizer, which keeps it until its end is noted in the job, and the job counts ready pods. */
  readonly tracksPods: boolean;
}

/** Runs one pod for each job, and records when it has ended. Source: pkg/controller/job. */
export class JobController {
  private readonly client: ApiClient;
  private readonly jobs: Informer;
  private readonly pods: Informer;
  private readonly events: EventRecorder;
  /** Jobs whose pod has been created, even if the informer does not know it yet. */
  private readonly jobsWithPod = new Set<string>();

  private readonly tracksPods: boolean;

  constructor({ client, jobs, pods, tracksPods }: JobControllerParts) {
    this.tracksPods = tracksPods;
    this.client = client;
    this.jobs = jobs;
    this.pods = pods;
    this.events = new EventRecorder(client);
    const queue = retryQueue(client.simulator, { workers: WORKERS.jobs }, (key) => this.synchronise(key));
    jobs.onChange(({ key }, change) => {
      if (change === 'deleted') this.jobsWithPod.delete(key);
      else queue.add(key);
    });
    const batched = new Set<string>();
    const endBatch = (job: string): void => {
      batched.delete(job);
      queue.add(job);
    };
    pods.onChange((pod) => {
      const { owner } = stateOf<PodState>(pod);
      if (!owner?.startsWith(JOBS) || batched.has(owner)) return;
      if (!tracksPods) return queue.add(owner);
      batched.add(owner);
      client.simulator.schedule(JOB_BATCH_US, endBatch, owner);
    });
    queue.start();
  }

  /** Creates the job's pod if it has none, and updates the job's status. @returns false if the job has to be requeued */
  private *synchronise(key: string): Process<boolean> {
    const seen = this.jobs.get(key);
    if (seen === undefined) return true;
    const job = stateOf<JobState>(seen);
    const name = key.slice(JOBS.length);
    const [pod] = this.pods.ownedBy(key);
    if (job.isComplete) return true;
    if (pod === undefined && !this.jobsWithPod.has(key)) {
      const result = yield* createPod(this.client, `${name}-00001`, { owner: key, runsForUs: job.runsForUs });
      if (result.kind !== 'ok' && result.kind !== 'exists') return false;
      this.jobsWithPod.add(key);
      this.events.record(key, 'successfulCreate');
    }
    const isComplete = pod !== undefined && stateOf<PodState>(pod).phase === 'succeeded';
    const active = isComplete ? 0 : 1;
    const isPodReady = this.tracksPods && pod !== undefined && isReady(pod);
    if (job.active === active && job.isReady === isPodReady && !isComplete) return true;
    let { modRevision } = seen;
    if (isComplete && this.tracksPods) {
      const noted = yield* this.recordPodEnd(name, modRevision, pod);
      if (noted === undefined) return false;
      modRevision = noted;
    }
    const result = yield* this.client.call((call) =>
      call.update<JobState>('jobs', name, {
        seen: modRevision,
        change: (state) => ({ ...state, active, isReady: isPodReady, isComplete }),
        sizeOf: SIZE_BYTES.job,
      }),
    );
    if (result.kind === 'ok' && isComplete) this.events.record(key, 'completed');
    return result.kind === 'ok';
  }

  /** Notes the end of a pod in its job, then removes the pod's finalizer. Only the writes are modelled. @returns the job's revision */
  private *recordPodEnd(name: string, seen: number, pod: KeyValue): Process<number | undefined> {
    const noted = yield* this.client.call((call) =>
      call.update<JobState>('jobs', name, { seen, change: (state) => ({ ...state }), sizeOf: SIZE_BYTES.job }),
    );
    if (noted.kind !== 'ok') return undefined;
    const freed = yield* this.client.call((call) =>
      call.update<PodState>('pods', pod.key.slice(PODS.length), {
        change: (state) => ({ ...state }),
        sizeOf: SIZE_BYTES.pod,
      }),
    );
    return freed.kind === 'failed' ? undefined : noted.object.modRevision;
  }
}
