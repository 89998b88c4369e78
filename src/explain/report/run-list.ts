import { CHOICE_KEYS, choiceOptionAt, withoutForeignOptions } from '../../scenario/choice-options.ts';
import { readDocument, readYamlValue } from '../../scenario/document.ts';
import { standardDocument } from '../../scenario/find-path.ts';
import { parsePath, valueAt } from '../../scenario/path.ts';
import { applySettings, type Setting, withCasesExpanded } from '../../scenario/settings.ts';
import type { Counterexample } from '../../search/counterexample.ts';
import { knownChoices } from '../read-scenario.ts';
import { applyEdits, type Edit } from '../sentence/edit.ts';
import type { ReportContent, ReportedRun, ScenarioRun } from './content.ts';

/** Collects the runs that a report can open. */
export class RunList implements Pick<ReportContent, 'scenarios' | 'runs'> {
  readonly scenarios: string[];
  readonly runs: ReportedRun[];

  /** Starts with the scenarios and runs that a report already has, if any. */
  constructor({ scenarios = [], runs = [] }: Partial<Pick<ReportContent, 'scenarios' | 'runs'>> = {}) {
    this.scenarios = [...scenarios];
    this.runs = [...runs];
  }

  /** @returns the number of the run, for links */
  add(text: string, set: readonly Setting[], more: Pick<ScenarioRun, 'replication' | 'failures'> = {}): number {
    let scenario = this.scenarios.indexOf(text);
    if (scenario < 0) scenario = this.scenarios.push(text) - 1;
    return this.runs.push({ scenario, set, ...more }) - 1;
  }

  addCounterexample(counterexample: Counterexample): number {
    return this.runs.push({ counterexample }) - 1;
  }
}

/** The scenario of a run as one text: its settings are written into it, and the axes of a sweep are left out. */
export function textOfRun({ scenarios, isOneRun }: ReportContent, { scenario, set }: ScenarioRun): string {
  const text = scenarios[scenario]!;
  const reading = readDocument(text, 'scenario.yaml');
  const data = reading.ok ? standardDocument(reading.document, knownChoices()).data : undefined;
  const settings = withCasesExpanded(data, set);

  // Write the values that the run has. A bare name may keep options, and an option may not apply to the run's balancer or variant.
  const paths = settings.map(({ path }) => path);
  const ofRun = withoutForeignOptions(applySettings(data, settings).data, paths, knownChoices());
  const edits = settings.map(({ path: written, value }): Edit => {
    const kind = choiceOptionAt(written)?.kind;
    const path = kind === undefined ? written : CHOICE_KEYS[kind];
    const keys = parsePath(path) ?? [];
    const read = readYamlValue(value, keys);
    return { path, value: valueAt(ofRun, keys) ?? ('value' in read ? read.value : value) };
  });
  if (!isOneRun) edits.push({ path: 'sweep' });
  return edits.length === 0 ? text : applyEdits(text, edits);
}
