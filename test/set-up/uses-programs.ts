import { beforeAll, describe, test } from 'vitest';
import { OPTIONAL_PROGRAMS } from '../../scripts/optional-programs.ts';
import { execFileSync } from '../processes.ts';

/* Tests with and without the tags that they need. Some must fail: ../optional-programs.test.ts runs them. */

describe.each(Object.entries(OPTIONAL_PROGRAMS))('%s', (name, { commands, isUsedByNpm }) => {
  const use = (): void => {
    for (const command of commands) execFileSync(command);
  };

  test('with the tag on the test', { tags: name }, use);

  describe('with the tag', { tags: name }, () => {
    beforeAll(use);
    test('on the suite', use);
  });

  if (commands.length === 0) return;
  test('without the tag', use);

  if (isUsedByNpm) return;
  test('without the tag, through another process', () => {
    execFileSync(process.execPath, ['-e', `child_process.execFileSync('${commands[0]}')`], { stdio: 'ignore' });
  });
});
