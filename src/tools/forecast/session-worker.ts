import { invariant } from '../../engine/index.ts';
import { jobHandler } from '../../host/jobs/job.ts';
import type { RecordingSession } from '../../run/forecast/plan.ts';
import { runSession, type SessionResult } from '../../run/forecast/session.ts';
import type { TrainingSetting } from '../../run/forecast/training-episode.ts';
import { parseScenario } from '../../scenario/index.ts';

/** Everything that a thread needs to run one session of training episodes: plain data. */
export interface SessionJob {
  readonly setting: TrainingSetting;
  /** The scenario's text. */
  readonly text: string;
  readonly fileName: string;
  readonly session: RecordingSession;
  readonly seed: string;
}

/** Runs one session: a simulation of consecutive episodes, in each of which the leader is idle, delayed, overloaded or both. */
export default jobHandler(async ({ setting, text, fileName, session, seed }: SessionJob): Promise<SessionResult> => {
  const parsed = parseScenario(text, fileName, {});
  invariant(parsed.ok, 'a session needs a valid scenario', { fileName });
  return runSession(parsed.scenario, setting, session, seed);
});
