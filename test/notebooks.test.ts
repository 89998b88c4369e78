import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type CellOutput, codeCells } from '../scripts/notebooks/format.ts';
import { pythonOutputs } from '../scripts/notebooks/python.ts';
import { notebooks, outputsOf, programsFor, readNotebook } from '../scripts/notebooks.ts';
import { emptyFolder } from './cli/invoke.ts';

/** Removes the pixels of figures, which depend on the matplotlib version. */
function comparable(outputs: readonly CellOutput[]): readonly CellOutput[] {
  return outputs.map(({ data, ...output }) =>
    data?.['image/png'] === undefined ? { data, ...output } : { ...output, data: { ...data, 'image/png': 'a figure' } },
  );
}

describe.each(notebooks())('%s', (file) => {
  const notebook = readNotebook(file);

  it('produces its stored outputs when executed', { tags: programsFor(notebook) }, () => {
    const shown = codeCells(notebook).map((cell) => cell.outputs);
    expect(shown.flat().length).toBeGreaterThan(0);
    expect(outputsOf(file).map(comparable)).toEqual(shown.map(comparable));
  });
});

describe('delay-sweep.ipynb with other balancers', { tags: 'jupyter' }, () => {
  /** Executes a copy of the notebook that sweeps these balancers. @returns the labels in the legend of each figure */
  function legendsWith(balancers: string): readonly (readonly string[])[] {
    const notebook = readNotebook('delay-sweep.ipynb');
    for (const cell of codeCells(notebook)) {
      cell.source = cell.source
        .join('')
        .replace(/--vary delay=.*'/, `--vary delay=0ms --vary balancer=${balancers} --replications 1 --jobs 1'`)
        .replaceAll("'../", `r'${resolve('.')}/`)
        .replace('plt.show()', "print('legend', *axes.get_legend_handles_labels()[1], sep='|')")
        .split(/(?<=\n)/);
    }
    const file = join(emptyFolder(), 'copy.ipynb');
    writeFileSync(file, JSON.stringify(notebook));
    const outputs = pythonOutputs(file).flat();
    const lines = outputs.flatMap(({ text = [] }) => text).filter((line) => line.startsWith('legend|'));
    return lines.map((line) => line.trim().split('|').slice(1));
  }

  it('draws each swept balancer, and compares them with the first if round robin is missing', () => {
    expect(legendsWith('random,pick-leader,nearest')).toEqual([
      ['random, simulated', 'pick-leader, simulated', 'pick-leader, thesis', 'nearest, simulated'],
      ['pick-leader, simulated pairs of runs', 'nearest, simulated pairs of runs'],
    ]);
  });

  it('draws a single balancer that the thesis did not measure', () => {
    expect(legendsWith('random')).toEqual([['random, simulated']]);
  });
});
