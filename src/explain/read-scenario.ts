/* Parses scenarios in the playground. `Choices` lists what a scenario may name, such as balancers, workloads and faults. */

import { choicesWith, type PlugInDescription } from '../host/plug-ins/plug-in.ts';
import { type Choices, SHIPPED_CHOICES } from '../scenario/choices.ts';
import { type Parsed, type ParseOptions, parseScenario } from '../scenario/parse.ts';

let choices: Choices = SHIPPED_CHOICES;

/** Lets scenarios name these plug-ins besides the built-in choices. They come from the report that the page contains. */
export function registerPlugIns(described: readonly PlugInDescription[]): void {
  choices = choicesWith(described);
}

export const knownChoices = (): Choices => choices;

/** Parses a scenario in the playground, with the registered plug-ins. */
export function readScenario(text: string, options: Omit<ParseOptions, 'choices'> = {}): Parsed {
  return parseScenario(text, 'scenario.yaml', { sweep: 'ignored', ...options, choices });
}
