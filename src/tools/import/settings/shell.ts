/* Finds the commands in a shell script without running it, and expands their variables, so that etcd's flags can be read. */

import { type Assignment, type Command, forEachChild, parse, type SyntaxNode, type Word, type WordPart } from 'unbash';

export type Variables = Readonly<Record<string, string>>;

/** A program that a shell starts. */
export interface Invocation {
  /** Its name and arguments, without their quotes. An unset variable is not expanded. */
  readonly words: readonly string[];
  /** The variables that are set when the program starts. */
  readonly variables: Variables;
}

/** Maximum nesting depth of shell scripts. */
const MAX_DEPTH = 5;

/**
 * All programs that a script starts, in any branch, and those that `sh -c '...'` starts in it.
 *
 * @param variables the variables that are set before the script runs
 */
export function invocationsIn(script: string, variables: Variables = {}, depth = 0): readonly Invocation[] {
  const known: Record<string, string> = { ...variables };
  const found: Invocation[] = [];
  const visit = (node: SyntaxNode): void => {
    if (node.type === 'Command') {
      const invocation = invocationOf(node, known);
      if (invocation !== undefined) found.push(invocation, ...startedBy(invocation, depth));
    }
    forEachChild(node, visit);
  };
  visit(parse(script));
  return found;
}

/** A program with its arguments, and what it starts if it is a shell with a script as an argument. */
export function withScripts(invocation: Invocation): readonly Invocation[] {
  return [invocation, ...startedBy(invocation, 0)];
}

/** Expands a command; undefined if it only assigns. Such assignments, and exported ones, update `known` for later commands. */
function invocationOf({ name, prefix, args }: Command, known: Record<string, string>): Invocation | undefined {
  const own: Record<string, string> = { ...known };
  for (const each of prefix) if (each.type === 'Assignment') own[each.name] = assigned(each, own);
  if (name === undefined) {
    Object.assign(known, own);
    return undefined;
  }
  const words = [name, ...args].flatMap((each) =>
    each.type === 'Assignment' ? [`${each.name}=${assigned(each, own)}`] : expanded(each, own),
  );
  if (/^(?:export|declare|readonly|local)$/.test(words[0] ?? '')) {
    for (const each of args) if (each.type === 'Assignment') known[each.name] = assigned(each, own);
  }
  return { words, variables: own };
}

/** What `sh -c '...'` starts. */
function startedBy({ words, variables }: Invocation, depth: number): readonly Invocation[] {
  const shell = words.findIndex((word) => /(?:^|\/)(?:ba|da|a|z|k)?sh$|(?:^|\/)(?:su|runuser)$/.test(word));
  const flag = words.findIndex((word, i) => i > shell && /^-[a-z]*c$/.test(word));
  const script = words[flag + 1];
  if (shell < 0 || flag < 0 || script === undefined || depth >= MAX_DEPTH) return [];
  return invocationsIn(script, variables, depth + 1);
}

/** An array is not read, so it stays an unknown variable. So does the unknown beginning of a variable to which a script appends. */
function assigned({ name, value, append }: Assignment, variables: Variables): string {
  if (value.type !== 'Word') return `$${name}`;
  return `${append ? (variables[name] ?? `$${name} `) : ''}${textOf(value, variables)}`;
}

/** A variable without quotes around it may hold several words, as `$ETCD_ARGS` does. */
function expanded(word: Word, variables: Variables): readonly string[] {
  const [part, ...others] = word.parts ?? [];
  const value = textOf(word, variables);
  const isBare = part !== undefined && others.length === 0 && /^(?:Simple|Parameter)Expansion$/.test(part.type);
  // `${ETCD_ARGS:-}` only says that the variable may be unset.
  if (isBare && value === '' && part.type === 'ParameterExpansion' && !(part.parameter in variables))
    return [word.text];
  return isBare && value !== word.text ? value.split(/\s+/).filter((each) => each !== '') : [value];
}

function textOf({ parts, value }: Word, variables: Variables): string {
  return parts === undefined ? value : parts.map((part) => partText(part, variables)).join('');
}

function partText(part: WordPart, variables: Variables): string {
  switch (part.type) {
    case 'DoubleQuoted':
    case 'LocaleString':
      return part.parts.map((each) => partText(each, variables)).join('');
    case 'SimpleExpansion':
      return variables[part.text.slice(1)] ?? part.text;
    case 'ParameterExpansion': {
      const { parameter, operation, text } = part;
      const value = variables[parameter];
      const fallback =
        operation?.type === 'Default' && operation.operator.endsWith('-') ? operation.operand : undefined;
      if (value !== undefined && (operation === undefined || value !== '')) return value;
      return fallback === undefined ? (value ?? text) : textOf(fallback, variables);
    }
    // Kubernetes writes $(NAME) for a variable.
    case 'CommandExpansion':
      return variables[part.text.slice(2, -1)] ?? part.text;
    default:
      return 'value' in part ? part.value : part.text;
  }
}
