/* Provides the run that shows what is normal for a request: the same scenario and replication, without faults. */

import { shallowRef, watch } from 'vue';
import { applyEdits } from '../../explain/sentence/edit.ts';
import { routesOf, type UsualRun } from '../../explain/why/routes.ts';
import { type PlayedRun, session, validScenario } from '../session.ts';
import { openedRequest } from '../shown-run.ts';
import { SimulationThread } from '../simulation-thread.ts';

const thread = new SimulationThread();

/** For the request whose dialog is open. Undefined while it is being simulated, and for a counterexample, which has no scenario. */
export const usualRun = shallowRef<UsualRun>();

watch(openedRequest, async (opened) => {
  thread.stop();
  usualRun.value = undefined;
  const run = [session.run.value, session.pinned.value].find((each) => each && each.recording === opened?.recording);
  if (run === undefined || run.schedule !== undefined) return;
  const recording = run.settings.faults.length === 0 ? run.recording : await recordWithoutFaults(run);
  if (recording !== undefined && openedRequest.value === opened)
    usualRun.value = { recording, routes: routesOf(recording) };
});

async function recordWithoutFaults({ text, result }: PlayedRun): Promise<PlayedRun['recording'] | undefined> {
  // A sweep and assertions may refer to the faults.
  const scenario = validScenario(applyEdits(text, [{ path: 'faults' }, { path: 'sweep' }, { path: 'expect' }]));
  const reply = scenario && (await thread.run({ scenario, replication: result.manifest.replication, record: true }));
  return reply?.kind === 'ran' ? reply.recording : undefined;
}
