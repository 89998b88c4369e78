/*
 * Describes a scenario's unusual network settings: packet loss, delays of single hosts and links, and base latency.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. *Details* are
 * short sentences that follow it. A `removal` is a button that resets a setting.
 */

import { max } from 'd3-array';
import { meanUs } from '../../engine/index.ts';
import { durationText } from '../../words/duration.ts';
import { removal } from './control.ts';
import { type DescribedScenario, type Details, writtenAt } from './described.ts';
import type { Edit } from './edit.ts';
import { countControl, durationControl, spreadText } from './number-control.ts';

/** What is unusual about the network, in short sentences. */
export function networkDetails(described: DescribedScenario): Details {
  return [loss, betweenZones, singleHosts, links, latency].flatMap((detail) => detail(described));
}

function loss(described: DescribedScenario): Details {
  const id = 'network.members.egress.loss';
  const written = writtenAt(described, id);
  if (written === undefined) return [];
  if (typeof written === 'object')
    return [['packets from the members are lost in bursts', removal(id, [{ path: id }])]];
  const { lossRatio } = described.settings.network.hosts[0]!.egress;
  const control = countControl({
    id,
    label: 'packet loss',
    value: Number((lossRatio * 100).toPrecision(6)),
    unit: '%',
    min: 0.1,
    max: 90,
    finest: 0.1,
    edit: (percent) => [{ path: id, value: `${percent}%` }],
  });
  return [[control, ' of the packets from the members are lost', removal(id, [{ path: id }])]];
}

/** Jitter and loss between zones, each of which is one value or a matrix. */
function betweenZones(described: DescribedScenario): Details {
  const links = Object.values(described.settings.network.config.zoneLinks ?? {}).flatMap((row) => Object.values(row));
  const jitterUs = max(links, (link) => link.jitterUs) ?? 0;
  const lossRatio = max(links, (link) => link.lossRatio) ?? 0;
  const amounts = {
    jitter: jitterUs > 0 && `${durationText(jitterUs)} jitter`,
    loss: lossRatio > 0 && `${Number((lossRatio * 100).toPrecision(6))}\u00a0% packet loss`,
  };
  return Object.entries(amounts).flatMap(([key, amount]) => {
    const id = `network.zones.${key}`;
    const upTo = typeof writtenAt(described, id) === 'object' ? 'up to ' : '';
    return amount ? [[`the links between zones have ${upTo}${amount}`, removal(id, [{ path: id }])]] : [];
  });
}

/** Hosts with a delay of their own. */
function singleHosts(described: DescribedScenario): Details {
  const hosts = writtenAt(described, 'network.hosts');
  if (typeof hosts !== 'object' || hosts === null) return [];
  return Object.keys(hosts).flatMap((name) => {
    const host = described.settings.network.hosts.find((each) => each.name === name);
    const id = `network.hosts.${name}.egress.delay`;
    if (host === undefined || writtenAt(described, id) === undefined) return [];
    const edit = (value: string): readonly Edit[] => [{ path: id, value }];
    const label = `one-way egress delay of ${name}`;
    const control = durationControl({ id, label, us: host.egress.delayUs, maxUs: 500e3, edit });
    return [[`${name} has `, control, ' one-way delay instead', removal(id, [{ path: `network.hosts.${name}` }])]];
  });
}

function links(described: DescribedScenario): Details {
  const { links: all } = described.settings.network.config;
  return Object.entries(all ?? {}).map(([link, { delayUs }], i) => {
    const [from, to] = link.split('->');
    const id = `network.links[${i}].delay`;
    const edit = (value: string): readonly Edit[] => [{ path: id, value }];
    const control = durationControl({
      id,
      label: `one-way delay from ${from} to ${to}`,
      us: delayUs,
      maxUs: 5e6,
      edit,
    });
    const words = `the link from ${from} to ${to} adds `;
    return [words, control, ' one-way delay', removal(id, [{ path: `network.links[${i}]` }])];
  });
}

/** Latency between any two hosts, if it is more than that of a few switches. */
function latency({ settings }: DescribedScenario): Details {
  if (notableLatencyUs(settings.network) === 0) return [];
  return [[`the network's base latency is ${spreadText(settings.network.config.baseLatency)} one way`]];
}

/** The mean one-way latency between any two hosts; 0 if it is too small to mention. */
export function notableLatencyUs({ config }: DescribedScenario['settings']['network']): number {
  const us = meanUs(config.baseLatency);
  return us < 1000 ? 0 : us;
}
