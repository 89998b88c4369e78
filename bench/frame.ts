// Measures the time to find everything that is visible in one frame of the playground's cluster animation,
// in the middle of a long run.

import { simulate } from '../src/page/simulate.ts';
import { Scenes } from '../src/page/stage/scene.ts';
import { Ways } from '../src/page/stage/ways.ts';
import type { Round, Settings } from './benchmark.ts';
import { cpuUsOf, speed } from './figures.ts';

const FRAMES = 300;
const SCENARIO = `
name: frames
cluster: { members: 5 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: open-loop, rate: 1000/s, count: 20000, operations: { put: 1, lget: 1 } }
faults: [{ at: 10s, action: crash, target: leader, for: 5s }]
`;

export const rounds = 9;

export const hasTrial = true;

export function prepare({ isTrial }: Settings): Round {
  const text = isTrial ? SCENARIO.replace('count: 20000', 'count: 20') : SCENARIO;
  const answer = simulate({ text, replication: 0, version: 'bench', record: true });
  if (answer.kind !== 'ran' || answer.recording === undefined) throw new Error(JSON.stringify(answer));
  const { recording } = answer;
  const { startUs, endUs } = recording;
  const scenes = new Scenes(recording, new Ways(recording));
  const round = () => {
    const cpuUs = cpuUsOf(() => {
      for (let i = 0; i < FRAMES; i++) {
        const atUs = startUs + ((i + 0.5) / FRAMES) * (endUs - startUs);
        scenes.at({ atUs, sinceUs: atUs - 2000 });
      }
    });
    return [speed('speed', 'frames', { count: FRAMES, cpuUs })];
  };
  round();
  return round;
}
