import type { Process } from '../../../engine/index.ts';
import type { ApiCallResult } from '../apiserver/api-call.ts';
import type { ApiClient } from '../apiserver/api-client.ts';
import { type PodState, SIZE_BYTES } from './object-state.ts';

export const PODS = '/registry/pods/';

/** Creates a pod. The apiserver looks up the limits of its namespace, if it has not done so lately. */
export function createPod(
  client: ApiClient,
  name: string,
  { owner, runsForUs }: Pick<PodState, 'owner' | 'runsForUs'>,
): Process<ApiCallResult> {
  const state: PodState = {
    owner,
    phase: 'pending',
    createdUs: client.simulator.nowUs,
    ...(runsForUs && { runsForUs }),
  };
  const object = { name, state, sizeBytes: SIZE_BYTES.pod(state) };
  return client.call((call) => call.create('pods', object, call.apiserver.admission.checkLimits(name.split('/')[0]!)));
}

/** Marks a pod for deletion, which its kubelet completes. A pod that has no node or has ended is removed at once. */
export function deletePod(client: ApiClient, key: string): Process<ApiCallResult> {
  return client.call((call) =>
    call.delete<PodState>('pods', key.slice(PODS.length), {
      change: (state) => ({ ...state, isDeleting: true }),
      sizeOf: SIZE_BYTES.pod,
      removesAtOnce: ({ node, phase }) => node === undefined || phase === 'succeeded',
    }),
  );
}
