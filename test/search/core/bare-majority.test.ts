/* After a membership change, some walks heal with a bare majority of the newest voters. */

import { expect, test } from 'vitest';
import { Stream } from '../../../src/engine/index.ts';
import { drawCluster } from '../../../src/search/core/random-cluster.ts';
import { runCoreSchedule, runRandomWalk } from '../../../src/search/core/run.ts';
import { type CoreSchedule, membersLeftDown, withHealing } from '../../../src/search/core/schedule.ts';
import { scheduleOf } from '../../../src/search/run-plan.ts';

test('walks with four first voters sometimes recover with two of them down, and their schedules replay alike', {
  tags: 'long',
}, async () => {
  let recoveredWithTwoDown = 0;
  let chosenByWalk = 0;
  for (let run = 0; run < 150; run++) {
    const drawn = drawCluster(new Stream(`bare/${run}`), { coreSettings: { voters: 4, spares: 0 } });
    const schedule = withHealing(drawn, [1]);
    let isChosenByWalk = false;
    const onLeftDown = (): void => {
      isChosenByWalk = true;
    };
    const walked = runRandomWalk(schedule, { onLeftDown });
    expect(walked.violation).toBeUndefined();
    if (!isChosenByWalk) continue;

    chosenByWalk++;
    const recorded = (await scheduleOf({ schedule, turns: [] }, {})) as CoreSchedule;
    expect(runCoreSchedule(recorded).finalStates()).toEqual(walked.finalStates());
    if (membersLeftDown(recorded).length >= 2) recoveredWithTwoDown += walked.coverage.counts.recoveries;
  }
  expect(chosenByWalk).toBeLessThan(75);
  expect(recoveredWithTwoDown).toBeGreaterThan(0);
});
