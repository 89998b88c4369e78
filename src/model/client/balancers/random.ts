import type { PickerPolicy } from '../policy.ts';

/**
 * A balancer that picks a ready subconnection uniformly at random. `summary`, `phrase` and `explanation` describe it to users.
 */
export const random: PickerPolicy = {
  name: 'random',
  summary: 'a random ready member for each call',
  phrase: 'by [random choice]',
  explanation: 'each request goes to a random member',
  newPicker(ready, env) {
    const draws = env.stream('pick');
    return { pick: () => ({ kind: 'complete', subconnection: draws.pickFrom(ready) }) };
  },
};
