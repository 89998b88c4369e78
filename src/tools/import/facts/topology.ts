import { type Annotated, derived, read } from '../annotated.js';
import type { MeasuredMember } from '../members.js';
import { inputsOfKind, type ParsedInput } from '../parsed-input.js';
import { setupsOf } from '../settings/setups.js';
import { RANCHER } from '../settings/start.js';

/** Whether each API server knows only the member beside it, for the section `cluster`. Empty if no source has it. */
export function topologyOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): { readonly topology?: Annotated; readonly apiservers?: Annotated } {
  const topology = statedTopology(parsedInputs) ?? likelyTopology(members, parsedInputs);
  if (topology === undefined) return {};
  if (topology.value !== 'stacked') return { topology };
  return { topology, apiservers: derived(members.length, 'one beside each member') };
}

function statedTopology(parsedInputs: readonly ParsedInput[]): Annotated | undefined {
  const all = inputsOfKind(parsedInputs, 'topology');
  const found = all.find(({ why }) => why === undefined) ?? all[0];
  if (found === undefined) return undefined;
  const { topology, source, why } = found;
  return why === undefined ? read(topology, `--etcd-servers in ${source}`) : derived(topology, `${source}: ${why}`);
}

function likelyTopology(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): Annotated | undefined {
  for (const { source, form, usual, flags } of setupsOf(inputsOfKind(parsedInputs, 'settings'))) {
    if (form === 'command' && usual === RANCHER) return derived('stacked', `${source}: K3s or RKE2 runs etcd`);
    if (flags.get('cert-file')?.value.startsWith('/etc/kubernetes/pki/etcd/')) {
      return derived('stacked', `${source} has kubeadm's paths, and that is its default`);
    }
  }
  const isOneProcess = members.some(({ now }) => now.has('etcd_request_duration_seconds_count'));
  return isOneProcess ? derived('stacked', 'one process has the metrics of etcd and of the API server') : undefined;
}
