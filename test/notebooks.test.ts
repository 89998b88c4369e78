import { describe, expect, it } from 'vitest';
// @ts-expect-error: a plain script
import { codeCells, notebooks, outputsOf, programsFor, readNotebook } from '../scripts/notebooks.mjs';

interface Output {
  readonly execution_count?: number;
  readonly data?: Readonly<Record<string, unknown>> | undefined;
}

/** Removes the pixels of figures, which depend on the matplotlib version. */
function comparable(outputs: readonly Output[]): readonly Output[] {
  return outputs.map(({ data, ...output }) =>
    data?.['image/png'] === undefined ? { data, ...output } : { ...output, data: { ...data, 'image/png': 'a figure' } },
  );
}

describe.each(notebooks() as string[])('%s', (file) => {
  const notebook = readNotebook(file);

  it('produces its stored outputs when executed', { tags: programsFor(notebook) }, () => {
    const shown: readonly (readonly Output[])[] = codeCells(notebook).map(
      (cell: { outputs: Output[] }) => cell.outputs,
    );
    expect(shown.flat().length).toBeGreaterThan(0);
    expect(outputsOf(file).map(comparable)).toEqual(shown.map(comparable));
  });
});
