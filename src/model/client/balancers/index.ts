import type { PickerPolicy } from '../policy.js';
import { fixed } from './fixed.js';
import { followLeader } from './follow-leader.js';
import { grpc10 } from './grpc-1-0.js';
import { grpc17 } from './grpc-1-7.js';
import { leaderAware } from './leader-aware.js';
import { leastRequest } from './least-request.js';
import { nearest } from './nearest.js';
import { nearestHealthy } from './nearest-healthy.js';
import { outlierDetectionAround } from './outlier-detection.js';
import { peakEwma } from './peak-ewma.js';
import { pickFirst } from './pick-first.js';
import { pickLeader } from './pick-leader.js';
import { pickLeaderForecast } from './pick-leader-forecast.js';
import { random } from './random.js';
import { roundRobin } from './round-robin.js';
import { service } from './service.js';
import { weightedRoundRobin } from './weighted-round-robin.js';
import { writesToLeader } from './writes-to-leader.js';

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
