import { afterAll, beforeAll } from 'vitest';
import { wrapped } from '../../../src/cli/output/output.js';
import type { ReportSection } from '../../../src/explain/report/section.js';
import { sectionsText } from '../../../src/explain/report/section-text.js';
import { Study } from '../../../src/host/jobs/study.js';
import { colors } from '../../../src/report/table.js';
import type { Document } from '../../../src/scenario/change.js';
import { Runner } from '../../../src/tools/advise/runner.js';
import { type Checked, calmDocument } from '../../../src/tools/advise/variant.js';
import { resolved } from '../../run/scenarios.js';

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
