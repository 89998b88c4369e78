/* Network presets from published measurements: RTTs between regions, and typical kinds of link. */

import type { NetemConfig } from '../model/network/types.ts';
import AWS_REGIONS from './aws-regions.json' with { type: 'json' };

/** Round trips between zones: `[from][to]`, each pair once. */
export type ZoneMatrix = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** Published round trips that scenarios can name, ms. */
export const ZONE_MATRICES: Readonly<Record<string, ZoneMatrix>> = {
  // Mean round trips between ten AWS regions. Source: "Latency Between AWS Global Regions", as tabled in
  // acomputerscientistlearnsaws.blogspot.com/2017/04/aws-regions.html.
  // Model: the RTTs in `aws-regions` date from 2017. They have fallen since then, some by almost half, so measure the RTTs between
  // your own regions.
  'aws-regions': AWS_REGIONS,
};

type Link = Pick<NetemConfig, 'delayUs' | 'jitterUs' | 'delayCorrelation' | 'distribution' | 'lossRatio'>;

/**
 * Delay, jitter and loss of several kinds of link that scenarios can name: one way, so half of the published round trips.
 *
 * Model: each link profile (such as Wi-Fi, LTE or satellite) has fixed values for delay, jitter and loss. Real links vary much
 * more, depending on load, weather and time of day.
 */
export const LINK_PROFILES: Readonly<Record<string, Link>> = {
  // Two switches and a few hundred metres.
  'campus-lan': link({ delayMs: 0.15, jitterMs: 0.03 }),
  // A few ms on the air, and a long tail. Source: Sui et al., Characterizing and improving WiFi latency in large-scale
  // operational networks, MobiSys 2016 (median 3 ms, a tenth above 20 ms). Another study of the same campus found half above
  // 20 ms: Pei et al., WiFi can be the weakest link of round trip network latency in the wild, INFOCOM 2016.
  wifi: {
    ...link({ delayMs: 2.5, jitterMs: 2, lossRatio: 0.005 }),
    distribution: 'paretonormal',
    delayCorrelation: 0.25,
  },
  // Round trips of some 70 ms. Source: Huang et al., A close examination of performance and power characteristics of 4G
  // LTE networks, MobiSys 2012.
  lte: { ...link({ delayMs: 35, jitterMs: 8, lossRatio: 0.001 }), distribution: 'normal', delayCorrelation: 0.25 },
  // Round trips of some 45 ms, with losses at handovers. Source: Mohan et al., A multifaceted look at Starlink
  // performance, WWW 2024.
  'leo-satellite': { ...link({ delayMs: 22, jitterMs: 5, lossRatio: 0.01 }), distribution: 'normal' },
  // 35 786 km up and down again are 239 ms of light one way; modems and scheduling add the rest.
  'geo-satellite': { ...link({ delayMs: 280, jitterMs: 10, lossRatio: 0.005 }), distribution: 'normal' },
};

function link({
  delayMs,
  jitterMs,
  lossRatio = 0,
}: {
  readonly delayMs: number;
  readonly jitterMs: number;
  readonly lossRatio?: number;
}): Link {
  return {
    delayUs: delayMs * 1000,
    jitterUs: jitterMs * 1000,
    delayCorrelation: 0,
    distribution: 'uniform',
    lossRatio,
  };
}
