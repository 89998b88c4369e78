import { expect, it } from 'vitest';
import { pooled, succeeded, TookTooLong } from '../../../src/run/jobs/job.js';

const failing = (error: Error) =>
  pooled<{ readonly seed: number }, object>(
    async () => {
      throw error;
    },
    ({ seed }) => `seed ${seed}`,
  );

it('reports an error with its name and the task, as threads would lose its name', async () => {
  const error = Object.assign(new Error('no such model'), { name: 'BadModel' });
  const answer = structuredClone(await failing(error)({ seed: 7 }));
  expect(() => succeeded(answer)).toThrow(
    expect.objectContaining({
      name: 'BadModel',
      message: 'no such model\n  in seed 7',
      stack: expect.stringMatching(/task\.test\.ts.*\n {4}in seed 7$/s),
    }),
  );
});

it('leaves the end of a task that takes too long to the pool', async () => {
  await expect(failing(new TookTooLong())({ seed: 7 })).rejects.toBeInstanceOf(TookTooLong);
});
