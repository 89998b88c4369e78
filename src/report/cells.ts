/** A cell of a sweep or of a comparison: the value of each axis, as written. */
export type Cell = Readonly<Record<string, string>>;

/** Axes in order of their first appearance. */
export function axesOf(rows: readonly { readonly cell: Cell }[]): readonly string[] {
  const axes = new Set<string>();
  for (const { cell } of rows) for (const axis of Object.keys(cell)) axes.add(axis);
  return [...axes];
}

/**
 * Shorter names for a table's head: the last piece of each path, or as many as tell them apart.
 *
 * `network.members.egress.delay`, `client.balancer` -> `delay`, `balancer`.
 */
export function shortNames(paths: readonly string[]): readonly string[] {
  return paths.map((path) => {
    const pieces = path.split('.');
    for (let count = 1; count < pieces.length; count++) {
      const short = pieces.slice(-count).join('.');
      if (paths.every((other) => other === path || !`.${other}`.endsWith(`.${short}`))) return short;
    }
    return path;
  });
}

/** The values of an axis in order of their first appearance. */
export function valuesOf(rows: readonly { readonly cell: Cell }[], axis: string): readonly string[] {
  return [...new Set(rows.map((row) => row.cell[axis] ?? ''))];
}

/** A short label for a value of an axis: `[{at: 3s, action: crash, target: leader}]` is `crash leader`. */
export function axisLabel(value: string): string {
  const actions = [...value.matchAll(/action: ?([\w-]+), ?target: ?([\w-]+)/g)].map(
    ([, action, target]) => `${action} ${target}`,
  );
  if (actions.length > 0) return actions.join(', ');
  if (value.trim() === '[]') return 'none';
  return /^\{ ?name: ?([\w.-]+)/.exec(value)?.[1] ?? value;
}

/** Labels for the values of an axis: short ones, or the values as written where short ones would be the same. */
export function axisLabels(values: readonly string[]): readonly string[] {
  const short = values.map(axisLabel);
  return values.map((value, i) => (short.indexOf(short[i]!) === short.lastIndexOf(short[i]!) ? short[i]! : value));
}

/**
 * Labels for people alone. Of a map, they have the first key and the innermost ones, without those that all values share:
 * `{ fsync: { lognormal: { median: 3ms, sigma: 0.6 } } }` is `fsync median 3ms, sigma 0.6`.
 */
export function readableLabels(values: readonly string[]): readonly string[] {
  const labels = axisLabels(values);
  const leaves = labels.map((label) =>
    /^[{[]/.test(label)
      ? [...label.matchAll(/([\w-]+): *([^\s{}[\],][^{}[\],]*)/g)].map(([, key, value]) => `${key} ${value!.trim()}`)
      : [],
  );
  const maps = leaves.filter((own) => own.length > 0);
  const short = labels.map((label, i) => {
    if (leaves[i]!.length === 0) return label;
    const own = leaves[i]!.filter((leaf) => maps.length === 1 || !maps.every((other) => other.includes(leaf)));
    const name = axisLabel(label) === label ? /^\{ *([\w-]+): *\{/.exec(label)?.[1] : axisLabel(label);
    return (
      [name ?? '', own.filter((leaf) => !/^(name|action) /.test(leaf) || name === undefined).join(', ')]
        .join(' ')
        .trim() || label
    );
  });
  return new Set(short).size === short.length ? short : labels;
}
