/*
 * Finds out whether an imported cluster uses TLS, for its two *sides*: between clients and members, and between the members, which
 * are *peers*. The scheme of a side's URLs decides. If no source has such a URL, or if a variable may hide an https URL,
 * a certificate does.
 */

import { type Annotated, assumed, derived } from '../annotated.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { setupsOf } from '../settings/setups.ts';

type Side = 'clients' | 'peers';

/** The TLS version of each side, or `off`. */
export type Tls = Readonly<Record<Side, Annotated>>;

/** The flags of etcd that hold a side's URLs, and those that give it a certificate. */
const FLAGS = {
  clients: { urls: ['advertise-client-urls', 'listen-client-urls'], certificate: ['cert-file', 'key-file'] },
  peers: {
    urls: ['initial-cluster', 'initial-advertise-peer-urls', 'listen-peer-urls'],
    certificate: ['peer-cert-file', 'peer-key-file'],
  },
} as const;

export const TLS_FLAGS: readonly string[] = Object.values(FLAGS).flatMap(({ urls, certificate }) => [
  ...urls,
  ...certificate,
]);

/** What the sources show of one side; undefined if they show nothing. */
export function shownTls(
  parsedInputs: readonly ParsedInput[],
  side: Side,
): { readonly isOn: boolean; readonly note: string } | undefined {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const given = (names: readonly string[]) =>
    setups.flatMap(({ flags }) => names.flatMap((name) => flags.get(name) ?? []));
  const members = [...inputsOfKind(parsedInputs, 'listed-member'), ...inputsOfKind(parsedInputs, 'member-log')];
  const urls = [
    ...members.flatMap(({ endpoints, peerUrls }) => (side === 'clients' ? endpoints : peerUrls)),
    ...(side === 'clients' ? inputsOfKind(parsedInputs, 'member-status').map(({ endpoint }) => endpoint) : []),
    ...given(FLAGS[side].urls).map(({ value }) => value),
  ];
  // A member may also serve local tools without TLS, so one URL with https is enough.
  const scheme = ['https', 'http'].find((each) => urls.some((url) => url.includes(`${each}://`)));
  const [certificate] = given(FLAGS[side].certificate);
  // In `name=URL`, a variable in the name hides nothing.
  const singleUrls = urls.flatMap((list) => list.split(',')).map((item) => item.split('=').at(-1)!);
  const hasHiddenScheme = singleUrls.some((url) => /^\s*(?:[$`]|\{\{)/.test(url));
  if (certificate !== undefined && scheme !== 'https' && (scheme === undefined || hasHiddenScheme)) {
    return { isOn: true, note: `${certificate.source} has ${certificate.given}` };
  }
  if (scheme === undefined) return undefined;
  return { isOn: scheme === 'https', note: `the URLs for ${side} begin with ${scheme}` };
}

/** What the members' probes of each other say about TLS. */
interface ProbedTls {
  /** The version that these members would use. */
  readonly version: string;
  /** The peers' TLS as the probes suggest it; undefined if it makes no difference to them. */
  readonly ofPeers: Annotated | undefined;
  /** Whether there are probes, and they fit plain connections better. */
  readonly looksPlain: boolean;
}

/** A side that no source shows is assumed to be like the other. */
export function tlsOf(parsedInputs: readonly ParsedInput[], { version, ofPeers, looksPlain }: ProbedTls): Tls {
  const [clients, shownPeers] = (['clients', 'peers'] as const).map((side) => {
    const shown = shownTls(parsedInputs, side);
    return shown && derived(shown.isOn ? version : 'off', shown.note);
  });
  const unknown = assumed('off', 'no source shows it');
  const peers =
    shownPeers ?? ofPeers ?? (clients === undefined || looksPlain ? unknown : assumed(clients.value, 'as for clients'));
  return { clients: clients ?? (peers === unknown ? unknown : assumed(peers.value, 'as for peers')), peers };
}

/** The value of `cluster.tls`; undefined if it is the default. */
export function tlsSetting({ clients, peers }: Tls): unknown {
  if (clients.value !== peers.value) return { clients, members: peers };
  if (peers.value === 'off' && peers.advice === undefined) return undefined;
  return peers.basis === 'assumed' && clients.basis !== 'assumed' ? clients : peers;
}
