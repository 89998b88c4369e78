import type { OptionDeclaration } from './declaration.ts';
import { nearest } from './nearest.ts';
import { isMap, optionProblems } from './values.ts';

const EXAMPLE = "{ type: 'duration', default: '5s', help: 'what it means' }";
const COMMON = ['type', 'help', 'default', 'optional', 'atMost', 'inWords'];
const RANGE = ['min', 'max', 'above'];

/** Keys that a declaration of each type may have in addition to `COMMON`. */
const KEYS: Readonly<Partial<Record<OptionDeclaration['type'], readonly string[]>>> = {
  duration: RANGE,
  size: RANGE,
  number: RANGE,
  'whole-number': RANGE,
  rate: [],
  ratio: [],
  flag: [],
  'one-of': ['words'],
  weights: ['words'],
  name: [],
  text: [],
  member: ['roles', 'zones', 'otherThanTarget'],
  file: ['holds'],
  balancer: [],
  list: ['of'],
  map: ['of'],
  anything: [],
};

/**
 * The first problem with a plug-in's option declarations, or undefined. No compiler has checked them.
 *
 * @param declared the value of `options` in the object that the plug-in exports
 */
export function declarationProblem(declared: unknown): string | undefined {
  if (!isMap(declared)) return `options: expected a map of names and declarations such as ${EXAMPLE}`;
  for (const [name, option] of Object.entries(declared)) {
    const problem = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name)
      ? problemOf(name, option)
      : 'expected a name in kebab-case';
    if (problem !== undefined) return `option ${name}: ${problem}`;
  }
  return undefined;
}

function problemOf(name: string, option: unknown): string | undefined {
  if (!isMap(option)) return `expected a declaration such as ${EXAMPLE}`;
  const { type, help, words, of } = option;
  if (typeof type !== 'string' || !Object.hasOwn(KEYS, type)) {
    return `expected a type, one of ${Object.keys(KEYS).join(', ')}${didYouMean(type, Object.keys(KEYS))}`;
  }
  const known = [...COMMON, ...KEYS[type as OptionDeclaration['type']]!];
  const unknown = Object.keys(option).find((key) => !known.includes(key));
  if (unknown !== undefined)
    return `expected one of ${known.join(', ')}, found ${unknown}${didYouMean(unknown, known)}`;
  if (typeof help !== 'string' || help.trim() === '') return 'expected a help text, found none';
  if (known.includes('words') && !(Array.isArray(words) && words.length > 0 && words.every(isText))) {
    return 'expected a list of words';
  }
  // Maps and lists declare their contents in `of`.
  const mapProblem = type === 'map' ? declarationProblem(of) : undefined;
  const elementProblem = type === 'list' ? problemOf(name, isMap(of) ? { help, ...of } : of) : undefined;
  if (mapProblem !== undefined || elementProblem !== undefined) return mapProblem ?? elementProblem;
  // The default must satisfy the whole declaration; a bound only has to be a value of the type.
  for (const key of ['default', ...RANGE]) {
    const value = option[key];
    if (value === undefined) continue;
    const checkedAs = key === 'default' ? option : { type, help };
    const [problem] = optionProblems({ [name]: checkedAs as unknown as OptionDeclaration }, { [name]: value });
    if (problem !== undefined) return `${key}: expected ${problem.expected}, found ${JSON.stringify(value)}`;
  }
  return undefined;
}

function didYouMean(word: unknown, known: readonly string[]): string {
  const close = typeof word === 'string' ? nearest(word, known) : undefined;
  return close === undefined ? '' : `; did you mean ${close}?`;
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}
