/*
 * A small schema library for JSON values. A *shape* validates a value, and also gives its TypeScript type.
 *
 * Example: `object({ key: text, 'limit?': count })({ key: 1 }, 'range')` returns `['range.key: expected a text, found 1']`.
 */

/** A validator: lists what is wrong with a value, as `path: expectation`. `type` is never set; it is for type inference. */
export interface Shape<Value = unknown> {
  (value: unknown, path: string): string[];
  readonly type?: Value;
}

/** The type of the values that a shape accepts. */
export type Shaped<Of> = Of extends Shape<infer Value> ? Value : never;

export type Fields = Readonly<Record<string, Shape>>;
type ObjectOf<Of extends Fields> = {
  readonly [Name in keyof Of as Name extends `${string}?` ? never : Name]: Shaped<Of[Name]>;
} & {
  readonly [Name in keyof Of as Name extends `${infer Field}?` ? Field : never]?: Shaped<Of[Name]>;
};

/**
 * An object with these fields. A name that ends in `?` is optional.
 *
 * @param isClosed whether other fields than these and `kind` are refused; by default they are ignored
 */
export function object<const Of extends Fields>(fields: Of, isClosed = false): Shape<ObjectOf<Of>> {
  const known = new Map(Object.entries(fields).map(([name, shape]) => [name.replace('?', ''), shape]));
  return (value, path) => {
    if (!isObject(value)) return [mismatch(path, 'an object', value)];
    const unknown = isClosed ? Object.keys(value).filter((name) => name !== 'kind' && !known.has(name)) : [];
    const problems = unknown.map((name) => `${path}.${name}: unknown field`);
    for (const [name, shape] of known) {
      const fieldValue = value[name];
      if (fieldValue !== undefined) problems.push(...shape(fieldValue, `${path}.${name}`));
      // Only a required field is declared without its `?`.
      else if (Object.hasOwn(fields, name)) problems.push(`${path}.${name}: missing`);
    }
    return problems;
  };
}

/** An object with one of these shapes, selected by its `kind`. */
export function oneOf<const Of extends Fields>(
  kinds: Of,
): Shape<{ [Kind in keyof Of]: { readonly kind: Kind } & Shaped<Of[Kind]> }[keyof Of]> {
  return (value, path) => {
    if (!isObject(value)) return [mismatch(path, 'an object', value)];
    const kind = String(value['kind']);
    if (Object.hasOwn(kinds, kind)) return kinds[kind]!(value, path);
    return [mismatch(`${path}.kind`, `one of ${Object.keys(kinds).join(', ')}`, value['kind'])];
  };
}

export function list<Element>(element: Shape<Element>): Shape<readonly Element[]> {
  return (value, path) =>
    Array.isArray(value) ? value.flatMap((one, i) => element(one, `${path}[${i}]`)) : [mismatch(path, 'a list', value)];
}

/** A value that meets the condition. */
export function fitting<Value>(expected: string, fits: (value: unknown) => boolean): Shape<Value> {
  return (value, path) => (fits(value) ? [] : [mismatch(path, expected, value)]);
}

/** One of the allowed strings. */
export function words<const Word extends string>(allowed: readonly Word[]): Shape<Word> {
  return fitting(`one of ${allowed.join(', ')}`, (value) => (allowed as readonly unknown[]).includes(value));
}

export function whole(min: number, max: number): Shape<number> {
  const fits = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  return fitting(`a whole number from ${min} to ${max}`, fits);
}

export const text = fitting<string>('a text', (value) => typeof value === 'string');
export const flag = fitting<boolean>('true or false', (value) => typeof value === 'boolean');
export const number = fitting<number>('a number', Number.isFinite);
export const count = fitting<number>(
  'a whole number, 0 or more',
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
);

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function mismatch(path: string, expected: string, found: unknown): string {
  const shown = found === undefined ? 'nothing' : JSON.stringify(found);
  return `${path}: expected ${expected}, found ${shown.length > 60 ? `${shown.slice(0, 60)}...` : shown}`;
}
