import { type RunnerTask, type RunnerTestFile, type RunnerTestSuite, TestRunner } from 'vitest';
import { useTags } from './program-tags.ts';

/** Gives each test the programs that its tags name. `beforeAll` and `afterAll` get those of their suite or file. */
export default class TaggedRunner extends TestRunner {
  override onCollectStart(file: RunnerTestFile): void {
    useTags();
    super.onCollectStart(file);
  }

  override onBeforeRunSuite(suite: RunnerTestSuite): Promise<void> {
    useTags(suite.tags);
    return super.onBeforeRunSuite(suite);
  }

  override onBeforeRunTask(test: RunnerTask): Promise<void> {
    useTags(test.tags);
    return super.onBeforeRunTask(test);
  }

  override onAfterRunTask(test: RunnerTask): void {
    useTags((test.suite ?? test.file).tags);
    super.onAfterRunTask(test);
  }

  override onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    useTags((suite.suite ?? suite.file).tags);
    return super.onAfterRunSuite(suite);
  }
}
