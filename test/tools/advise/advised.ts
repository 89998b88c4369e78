import { afterAll, beforeAll } from 'vitest';
import { wrapped } from '../../../src/cli/output/output.ts';
import type { ReportSection } from '../../../src/explain/report/section.ts';
import { sectionsText } from '../../../src/explain/report/section-text.ts';
import { Study } from '../../../src/host/jobs/study.ts';
import { colors } from '../../../src/report/table.ts';
import type { Document } from '../../../src/scenario/change.ts';
import { Runner } from '../../../src/tools/advise/runner.ts';
import { type Checked, calmDocument } from '../../../src/tools/advise/variant.ts';
import { resolved } from '../../run/scenarios.ts';

/** Opens a single-threaded study that all tests in a file share. */
export function sharedRunner(): () => Runner {
  let study: Study;
  beforeAll(async () => {
    study = Study.open({ threads: 1 });
  });
  afterAll(() => study.close());
  return () => new Runner(study, { fileName: 'a', folder: undefined, plugIns: [] });
}

export function check(document: Document): Checked {
  return { document, scenario: resolved(JSON.stringify(document)) };
}

/** A scenario with this `cluster` section, prepared as `advise` would prepare it. */
export function clusterOf(cluster: object): Checked {
  const workload = { kind: 'open-loop', operations: 'put', rate: '5/s' };
  return check(calmDocument({ name: 'a', cluster, workload, stop: { after: '5s' } }));
}

/** The sections as they are printed in a terminal. */
export function printed(sections: readonly ReportSection[]): string {
  return wrapped(sectionsText(sections, colors(false)));
}
