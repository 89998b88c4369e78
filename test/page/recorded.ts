import { type RunReply, simulate } from '../../src/page/simulate.ts';
import type { Recording } from '../../src/run/recording/recording.ts';

/** A run of a scenario that must be valid, with its recording. */
export function recorded(text: string, settings: Readonly<Record<string, string>> = {}) {
  const set = Object.entries(settings).map(([path, value]) => ({ path, value }));
  const answer: RunReply = simulate({ text, set, replication: 0, version: 'test', record: true });
  if (answer.kind !== 'ran')
    throw new Error(answer.errors.map(({ path, message }) => `${path}: ${message}`).join('\n'));
  const recording: Recording = answer.recording!;
  return { ...answer, recording };
}
