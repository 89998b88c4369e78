import type { PickerPolicy } from '../policy.ts';
import { fixed } from './fixed.ts';
import { followLeader } from './follow-leader.ts';
import { grpc10 } from './grpc-1-0.ts';
import { grpc17 } from './grpc-1-7.ts';
import { leaderAware } from './leader-aware.ts';
import { leastRequest } from './least-request.ts';
import { nearest } from './nearest.ts';
import { nearestHealthy } from './nearest-healthy.ts';
import { outlierDetectionAround } from './outlier-detection.ts';
import { peakEwma } from './peak-ewma.ts';
import { pickFirst } from './pick-first.ts';
import { pickLeader } from './pick-leader.ts';
import { pickLeaderForecast } from './pick-leader-forecast.ts';
import { random } from './random.ts';
import { roundRobin } from './round-robin.ts';
import { service } from './service.ts';
import { weightedRoundRobin } from './weighted-round-robin.ts';
import { writesToLeader } from './writes-to-leader.ts';

/** Policies that choose among the ready members. `outlier-detection` can wrap each of them. */
const choosing: readonly PickerPolicy[] = [
  roundRobin,
  pickLeader,
  pickLeaderForecast,
  leaderAware,
  writesToLeader,
  grpc10,
  random,
  leastRequest,
  peakEwma,
  weightedRoundRobin,
  nearest,
];

/** Every policy that a scenario can name. A new one is one file and one entry here. */
export const balancers: readonly PickerPolicy[] = [
  ...choosing,
  followLeader,
  nearestHealthy,
  grpc17,
  pickFirst,
  service,
  fixed,
  outlierDetectionAround(choosing),
];
