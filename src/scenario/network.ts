/*
 * Declares the keys of a scenario's `network` section.
 *
 * `declareKey(type)(help, details)` declares one key, and `duration(help, details)` and the like are its shorthands.
 * `derived(type, convert)` converts a value after parsing. `optional` says in words what applies if a key is omitted. The type
 * `names` is a map whose keys the user chooses.
 */

import type { Complain, OptionValues } from '../engine/index.ts';
import type { NetemConfig } from '../model/network/types.ts';
import { NETEM_DISTRIBUTIONS, NETEM_OFF } from '../model/network/types.ts';
import { bitRate, declareKey, derived, duration, map, name, ratio, wholeNumber } from './declare.ts';
import { distribution } from './distribution.ts';
import { LINK_PROFILES, ZONE_MATRICES, type ZoneMatrix } from './places.ts';

const lossKey = declareKey({
  type: 'any-of',
  of: [
    { type: 'ratio' },
    map('the Gilbert-Elliott model', {
      p: ratio('probability per packet of going from the good state to the bad one'),
      r: ratio('probability per packet of going back to the good state'),
      // By default, tc loses every packet in the bad state and none in the good state.
      'loss-in-bad': ratio('fraction of packets lost in the bad state', { default: 1 }),
      'loss-in-good': ratio('fraction of packets lost in the good state', { default: 0 }),
    }),
  ],
});

/** The keys of tc-netem(8). */
const NETEM = {
  profile: declareKey({ type: 'one-of', words: Object.keys(LINK_PROFILES) })(
    'preset delay, jitter and loss for a kind of link; other keys override it',
    { optional: 'none' },
  ),
  delay: duration('one-way delay of each packet', { optional: '0ms' }),
  jitter: duration('how much the delay varies', { optional: '0ms' }),
  correlation: ratio('correlation of each delay with the one before', { optional: '0' }),
  distribution: declareKey({ type: 'one-of', words: NETEM_DISTRIBUTIONS })('distribution of the jitter', {
    optional: 'uniform',
  }),
  loss: lossKey('fraction of packets that are lost, or the Gilbert-Elliott model', { optional: '0' }),
  'loss-correlation': ratio(
    "correlation of each loss with the one before; as in Linux's netem, it removes most of a small loss",
    { optional: '0' },
  ),
  duplicate: ratio('fraction of packets that arrive twice', { default: 0 }),
  reorder: ratio('fraction of packets that skip the delay', { default: 0 }),
  rate: bitRate('bit rate, such as 100Mbit', { default: 'unlimited' }),
  limit: wholeNumber('number of packets that the queue holds', {
    min: 1,
    max: 1e9,
    optional: '1000 with a rate or line-rate, else unlimited',
  }),
} as const;

/** Converts the settings to those of the simulated network. Complains about combinations that netem would refuse or ignore. */
function netemConfig(file: OptionValues<typeof NETEM>, complain: Complain): NetemConfig {
  const { profile, delayUs, jitterUs, correlation, distribution, loss, lossCorrelation, reorder } = file;
  if (profile !== undefined) {
    // A profile has its own delay and jitter, so nothing can be missing.
  } else if (jitterUs === undefined) {
    if (correlation !== undefined) complain(['correlation'], 'jitter as well', 'the correlation applies to the jitter');
    if (distribution !== undefined)
      complain(['distribution'], 'jitter as well', 'it is the distribution of the jitter');
  } else if (jitterUs > 0 && delayUs === undefined) {
    complain(['jitter'], 'delay as well', 'jitter varies the delay; between zones, use network.zones.jitter');
  }
  if (lossCorrelation !== undefined && typeof loss !== 'number') {
    const hint = 'add loss: 5%; for bursts of loss, write loss: { p: 1%, r: 20% } without a correlation';
    complain(['loss-correlation'], 'an independent loss ratio as well', hint);
  }
  const base: NetemConfig = { ...NETEM_OFF, ...(profile === undefined ? {} : LINK_PROFILES[profile]) };
  // tc refuses it too: "reordering not possible without specifying some delay".
  if (reorder > 0 && !(delayUs ?? base.delayUs))
    complain(['reorder'], 'a delay as well', 'reordered packets are those that skip the delay');
  return {
    ...base,
    delayUs: delayUs ?? base.delayUs,
    jitterUs: jitterUs ?? base.jitterUs,
    delayCorrelation: correlation ?? base.delayCorrelation,
    distribution: distribution ?? base.distribution,
    lossRatio: typeof loss === 'object' ? 0 : (loss ?? base.lossRatio),
    lossCorrelation: lossCorrelation ?? 0,
    gilbertElliott: typeof loss === 'object' ? loss : undefined,
    duplicateRatio: file.duplicate,
    reorderRatio: reorder,
    rateBitsPerSec: file.rateBitsPerSec,
    limitPackets: file.limit ?? NETEM_OFF.limitPackets,
  };
}

const LINK = derived(
  map('a link', { from: name('the host that sends'), to: name('the host that receives'), ...NETEM }),
  ({ from, to, ...settings }, complain) => ({ from, to, netem: netemConfig(settings, complain) }),
);

const INTERFACE = {
  egress: declareKey(derived({ type: 'map', of: NETEM }, netemConfig))(
    'one-way delay and loss of outgoing packets, as with tc qdisc add dev eth1 root netem',
    { optional: 'none' },
  ),
  'line-rate': bitRate("the interface's bit rate", { optional: 'unlimited' }),
} as const;

/** The name of a published RTT matrix, which is converted to that matrix in µs. */
const ZONE_MATRIX = derived({ type: 'one-of', words: Object.keys(ZONE_MATRICES) }, (matrix): ZoneMatrix => {
  const inUs = (row: Readonly<Record<string, number>>) =>
    Object.fromEntries(Object.entries(row).map(([to, ms]) => [to, Math.round(ms * 1000)]));
  return Object.fromEntries(Object.entries(ZONE_MATRICES[matrix]!).map(([from, row]) => [from, inUs(row)]));
});

export const NETWORK = {
  'base-latency': distribution('one-way latency between two hosts, on top of all delays', { default: '100us' }),
  'segment-offload': declareKey({
    type: 'any-of',
    of: [
      { type: 'one-of', words: ['auto'] },
      { type: 'whole-number', min: 1, max: 44 },
    ],
  })('segments of 1448 bytes that travel as one packet; auto: as many as Linux would send', { default: 1 }),
  members: map('the hosts of all members', INTERFACE, { optional: 'no delays' }),
  clients: map('the hosts of all clients', INTERFACE, { optional: 'no delays' }),
  hosts: declareKey({
    type: 'names',
    of: map('a host', { ...INTERFACE, zone: name('its zone in network.zones', { optional: 'none' }) }),
  })(
    "individual hosts by name, such as m1 or client1; a host's egress replaces the whole egress of members or clients",
    { optional: 'none' },
  ),
  links: declareKey({ type: 'list', of: LINK })(
    'one-way delay and loss from one host to another, on top of their egress',
    { optional: 'none' },
  ),
  zones: map(
    'zones, and the RTTs between them',
    {
      rtt: declareKey({
        type: 'any-of',
        of: [ZONE_MATRIX, { type: 'duration' }, { type: 'names', of: { type: 'names', of: { type: 'duration' } } }],
      })('one RTT for any two zones, a map such as {a: {b: 2ms}}, or aws-regions (as measured in 2017)'),
      jitter: declareKey({
        type: 'any-of',
        of: [{ type: 'duration' }, { type: 'names', of: { type: 'names', of: { type: 'duration' } } }],
      })(
        'how much the one-way delay varies between any two zones, or a map such as {a: {b: 1ms}}; at most half of the RTT',
        { optional: '0ms' },
      ),
      loss: declareKey({
        type: 'any-of',
        of: [{ type: 'ratio' }, { type: 'names', of: { type: 'names', of: { type: 'ratio' } } }],
      })('fraction of packets that are lost in each direction between any two zones, or a map such as {a: {b: 1%}}', {
        optional: '0',
      }),
      spread: declareKey({ type: 'list', of: { type: 'name' }, minLength: 1, maxLength: 100 })(
        'zones assigned round robin to Kubernetes nodes, and to members and API servers without a zone',
        { optional: 'they have no zone, and no added delay' },
      ),
      of: declareKey({ type: 'names', of: { type: 'name' } })('the zone of each host by name', { optional: 'none' }),
    },
    { optional: 'none' },
  ),
} as const;

export type NetworkFile = OptionValues<typeof NETWORK>;
export type InterfaceSettings = OptionValues<typeof INTERFACE>;
