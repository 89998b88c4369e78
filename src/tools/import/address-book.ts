/*
 * Finds out which member is at an address, as far as the imported files (the *sources*) show it.
 *
 * Two kinds of address identify nobody:
 * - A *shared* address was seen with several ids, as a Service that all members advertise is.
 * - A *local* address is a loopback address, such as etcdctl's default. It leads to another member on each machine, and so means
 *   something only within one file. The loopback addresses of a cluster on one machine, one per member, are not local.
 *
 * Example: cp1.txt and cp2.txt each have a status from 127.0.0.1:2379, and cp3.txt has a failure there. A health check in cp1.txt is
 * of the member whose status is in cp1.txt. The failure is of neither member.
 */

import { addressParts } from '../../words/address.ts';
import { inputsOfKind, type ParsedInput } from './parsed-input.ts';

/** One mention of a member's address (host and port) in a source. */
interface Sighting {
  /** '' for a health check, and for a status that failed. */
  readonly memberId: string;
  readonly address: string;
  readonly source: string;
}

export class AddressBook {
  /** The client URLs in member lists and logs. */
  private readonly advertised: readonly Sighting[];
  /** The endpoints of `etcdctl endpoint status`, with or without a response. */
  private readonly asked: readonly Sighting[];
  private readonly shared = new Set<string>();
  private readonly onOneMachine = new Set<string>();

  constructor(parsedInputs: readonly ParsedInput[]) {
    const listed = inputsOfKind(parsedInputs, 'listed-member').flatMap(sightingsIn);
    const logged = inputsOfKind(parsedInputs, 'member-log').flatMap(sightingsIn).filter(hasId);
    const answered = inputsOfKind(parsedInputs, 'member-status').flatMap(sightingsIn);
    const checked = inputsOfKind(parsedInputs, 'endpoint-health').flatMap(sightingsIn);
    this.advertised = [...listed.filter(hasId), ...logged];
    this.asked = [...answered, ...listed.filter((each) => !hasId(each))];

    // Logs are compared only with each other, since one may be of a member that was replaced at its address.
    for (const sightings of [[...listed, ...answered], logged]) {
      for (const [address, own] of Map.groupBy(sightings.filter(hasId), (each) => each.address)) {
        if (idsOf(own).length > 1) this.shared.add(address);
      }
    }
    const files = Map.groupBy([...this.asked, ...checked], ({ source }) => source).values();
    for (const sightings of [this.advertised, ...files]) {
      const loopbacks = new Set(sightings.map(({ address }) => address).filter(isLoopback));
      if (loopbacks.size > 1) for (const address of loopbacks) this.onOneMachine.add(address);
    }
  }

  isShared(endpoint: string): boolean {
    return this.shared.has(hostOf(endpoint));
  }

  /** Whether the address is shared or local. */
  isAmbiguous(endpoint: string): boolean {
    return this.isShared(endpoint) || (isLoopback(endpoint) && !this.onOneMachine.has(hostOf(endpoint)));
  }

  /** The id of the member that a file means by this endpoint. */
  idAt(endpoint: string, source: string): string | undefined {
    const isHere = ({ address }: Sighting): boolean => address === hostOf(endpoint);
    if (!this.isAmbiguous(endpoint)) return [...this.advertised, ...this.asked].filter(hasId).find(isHere)?.memberId;
    if (!isLoopback(endpoint)) return undefined;
    // A file that has both a status and a failure here was put together from several machines.
    return onlyId(this.asked.filter((each) => each.source === source && isHere(each)));
  }

  /** The id of the member that serves this metrics endpoint. Metrics have their own port, so a host with one member suffices. */
  idOnHost(endpoint = ''): string | undefined {
    const address = hostOf(endpoint);
    const known = [...this.advertised, ...this.asked].filter(hasId);
    const exact = this.isShared(endpoint) ? undefined : known.find((each) => each.address === address);
    return exact?.memberId ?? onlyId(known.filter((each) => withoutPort(each.address) === withoutPort(address)));
  }
}

type Addressed = { readonly source: string; readonly memberId?: string | undefined } & (
  | { readonly endpoint: string }
  | { readonly endpoints: readonly string[] }
);

function sightingsIn(input: Addressed): readonly Sighting[] {
  const { memberId = '', source } = input;
  const endpoints = 'endpoint' in input ? [input.endpoint] : input.endpoints;
  return endpoints.filter((each) => each !== '').map((each) => ({ memberId, source, address: hostOf(each) }));
}

const hasId = ({ memberId }: Sighting): boolean => memberId !== '';
const idsOf = (sightings: readonly Sighting[]): readonly string[] => [
  ...new Set(sightings.map((each) => each.memberId)),
];

function onlyId(sightings: readonly Sighting[]): string | undefined {
  const [id, ...others] = idsOf(sightings);
  return id === '' || others.length > 0 ? undefined : id;
}

export function isLoopback(endpoint: string): boolean {
  return /^(?:127\.[\d.]+|localhost|0\.0\.0\.0|\[::1?\])$/i.test(withoutPort(hostOf(endpoint)));
}

export const withoutPort = (host: string): string => host.replace(/:\d+$/, '');

/** `10.0.0.1:2379` of `https://10.0.0.1:2379/`. With several members on one host, the port tells them apart. */
export function hostOf(endpoint = ''): string {
  return addressParts(endpoint)?.place.replace(/\/.*$/, '') ?? '';
}
