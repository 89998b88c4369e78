/*
 * Checks what a program passes to the functions of library.ts. In JavaScript, no compiler does that.
 *
 * A wrong first argument throws, and so do options that are not an object.
 * An unknown option only warns, since programs that passed one have always run.
 */

import { nearest } from '../../engine/index.ts';
import { describe } from '../../host/plug-ins/arguments.ts';
import { InvalidScenario, type ScenarioError } from '../../scenario/index.ts';
import { isShippedScenario } from '../scenario-file.ts';

const FIRST_ARGUMENTS = {
  text: {
    expected: 'the YAML text of a scenario',
    hint: "pass readFileSync('mine.yaml', 'utf8'), or JSON.stringify(object)",
  },
  scenario: { expected: 'what parseScenario returns', hint: "pass parseScenario(readFileSync('mine.yaml', 'utf8'))" },
  counterexample: { expected: 'a counterexample', hint: "pass JSON.parse(readFileSync('failure.json', 'utf8'))" },
  schedule: { expected: 'a schedule', hint: 'pass counterexample.schedule, or a value from etcdsim/fast-check' },
};

export function wrongFirstArgument(
  functionName: string,
  kind: keyof typeof FIRST_ARGUMENTS,
  found: unknown,
): TypeError {
  const { expected, hint } = FIRST_ARGUMENTS[kind];
  return new TypeError(
    `${functionName}: expected ${expected} as the first argument, found ${describe(found)}\nhint: ${hint}`,
  );
}

/** @throws InvalidScenario if the text is only the name of a scenario, which is what the command line takes */
export function refuseScenarioName(functionName: string, text: string | Uint8Array): void {
  if (typeof text !== 'string') return;
  const name = text.replace(/\.ya?ml$/, '');
  const isBuiltIn = isShippedScenario(name);
  if (!isBuiltIn && !/^[\w./-]+\.ya?ml$/.test(text)) return;
  const file = isBuiltIn ? `new URL(import.meta.resolve('etcdsim/scenarios/${name}.yaml'))` : `'${text}'`;
  const found = isBuiltIn ? 'the name of a built-in scenario' : 'the name of a file';
  const message = `expected ${FIRST_ARGUMENTS.text.expected}, found ${found}`;
  const hint = `pass readFileSync(${file}, 'utf8')`;
  throw new InvalidScenario([{ place: { kind: 'flag', flag: functionName }, path: '', message, hint }]);
}

/** Explains why a scenario cannot choose a plug-in by this file. @param option the option that would load the plug-in */
export function unloadedFileError(option: 'plugIns' | 'plugInFiles', file: string): ScenarioError {
  const hint =
    option === 'plugInFiles'
      ? 'list the file in plugInFiles; a path inside the scenario starts from the option folder'
      : 'import the plug-in, pass it in plugIns, and choose it by the name that it declares';
  const message = `expected a plug-in that the program has passed, found the file ${file}`;
  return { place: { kind: 'flag', flag: option }, path: '', message, hint };
}

/** Each warning is given once, since programs call these functions in loops. */
const givenWarnings = new Set<string>();

export function warnOnce(warning: string): void {
  if (!givenWarnings.has(warning)) process.emitWarning(warning, 'EtcdsimWarning');
  givenWarnings.add(warning);
}

/**
 * @param known has a key for each option
 * @param ownHint a better hint than the closest option, if the caller has one for this name
 * @throws TypeError if the options are not an object
 */
export function warnOfUnknownOptions<Options extends object>(
  functionName: string,
  options: Options,
  known: Record<keyof Options, true>,
  ownHint?: (name: string) => string | undefined,
): void {
  const names = Object.keys(known);
  if (options !== undefined && (typeof options !== 'object' || Array.isArray(options))) {
    throw new TypeError(
      `${functionName}: expected an object with options, found ${describe(options)}\nhint: its options are ${names.join(', ')}`,
    );
  }
  for (const name of Object.keys(options ?? {})) {
    if (names.includes(name)) continue;
    const suggestion = nearest(name, names);
    const hint = suggestion === undefined ? `its options are ${names.join(', ')}` : `did you mean ${suggestion}?`;
    warnOnce(`${functionName} has no option "${name}"; ${ownHint?.(name) ?? hint}`);
  }
}
