import { type RunnerTask, type RunnerTestFile, type RunnerTestSuite, TestRunner } from 'vitest';
import { chargeTo } from './cpu-times.ts';
import { useTags } from './program-tags.ts';

/** Gives each test the programs that its tags name. `beforeAll` and `afterAll` get those of their suite or file. */
export default class TaggedRunner extends TestRunner {
  override onCollectStart(file: RunnerTestFile): void {
    useTags();
    super.onCollectStart(file);
  }

  override onBeforeRunSuite(suite: RunnerTestSuite): Promise<void> {
    chargeTo(suite.suite ?? suite.file);
    useTags(suite.tags);
    return super.onBeforeRunSuite(suite);
  }

  override onBeforeRunTask(test: RunnerTask): Promise<void> {
    chargeTo(test.suite ?? test.file);
    useTags(test.tags);
    return super.onBeforeRunTask(test);
  }

  override onAfterRunTask(test: RunnerTask): void {
    chargeTo(test);
    useTags((test.suite ?? test.file).tags);
    super.onAfterRunTask(test);
  }

  override onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    chargeTo(suite);
    useTags((suite.suite ?? suite.file).tags);
    return super.onAfterRunSuite(suite);
  }
}
