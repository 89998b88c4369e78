import { ConfChangeEnvironment } from './confchange-environment.ts';
import { type ConfigChange, evolveConfig } from './config-change.ts';
import { InteractionEnvironment } from './interaction-environment.ts';
import { QuorumEnvironment } from './quorum-environment.ts';
import { type Directive, formatExpected, linesOf, parseScript, ScriptError } from './script.ts';

/** Runs the cases of one script in order, and keeps state between them. */
export interface Environment {
  /**
   * The output of a case.
   *
   * @throws ScriptError for an invalid case
   */
  run(directive: Directive): string;
}

/** The result of running a script. */
export interface ScriptResult {
  readonly cases: number;
  readonly passed: number;
  /** The first case whose output differs. The run stops there, because the state has diverged. */
  readonly failure: Mismatch | undefined;
}

export interface Mismatch {
  readonly line: number;
  readonly command: string;
  readonly expected: string;
  readonly actual: string;
}

export interface RunOptions {
  /** Changes every node's settings, for example to use another election timeout or a seeded bug. */
  readonly config?: ConfigChange | undefined;
}

/**
 * Runs a script against fresh state.
 *
 * @throws ScriptError for a script that cannot be parsed, or an invalid case
 */
export function runScript(text: string, options: RunOptions = {}): ScriptResult {
  const directives = parseScript(text);
  const environment = environmentFor(directives, options);
  let passed = 0;
  for (const directive of directives) {
    const actual = outputOf(environment, directive);
    if (actual !== directive.expected) {
      const { line, command, expected } = directive;
      return { cases: directives.length, passed, failure: { line, command, expected, actual } };
    }
    passed++;
  }
  return { cases: directives.length, passed, failure: undefined };
}

/**
 * Returns the script with every expected output replaced by the actual output.
 *
 * @throws ScriptError in the same cases as runScript
 */
export function rewriteScript(text: string, options: RunOptions = {}): string {
  const directives = parseScript(text);
  const environment = environmentFor(directives, options);
  const lines = linesOf(text);
  const out: string[] = [];
  let at = 0;
  for (const directive of directives) {
    const [from, to] = directive.expectedLines;
    out.push(...lines.slice(at, from), ...formatExpected(outputOf(environment, directive)));
    at = to;
  }
  out.push(...lines.slice(at));
  return out.join('\n');
}

/** Chooses the environment based on the commands that a script uses. */
function environmentFor(directives: readonly Directive[], options: RunOptions): Environment {
  const commands = new Set(directives.map((directive) => directive.command));
  if (commands.has('simple') || commands.has('enter-joint') || commands.has('leave-joint')) {
    return new ConfChangeEnvironment();
  }
  if (commands.has('committed') || commands.has('vote')) return new QuorumEnvironment();
  return new InteractionEnvironment(options.config ?? evolveConfig({}));
}

function outputOf(environment: Environment, directive: Directive): string {
  let output: string;
  try {
    output = environment.run(directive);
  } catch (error) {
    if (error instanceof ScriptError) throw error;
    // An exception from the library becomes the case's output, which then fails to match the expected output.
    output = `${error instanceof Error ? `${error.name}: ${error.message}` : String(error)}`;
  }
  return output === '' || output.endsWith('\n') ? output : `${output}\n`;
}

/** Formats the first differing lines of a mismatch for display. */
export function describeMismatch(mismatch: Mismatch, context = 3): string[] {
  const expected = mismatch.expected.split('\n');
  const actual = mismatch.actual.split('\n');
  let at = 0;
  while (at < expected.length && expected[at] === actual[at]) at++;
  return [
    `  line ${mismatch.line}: ${mismatch.command}: output differs from its line ${at + 1} on`,
    ...expected.slice(at, at + context).map((line) => `  - ${line}`),
    ...actual.slice(at, at + context).map((line) => `  + ${line}`),
  ];
}
