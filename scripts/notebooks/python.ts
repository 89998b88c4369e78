import { execFileSync } from 'node:child_process';
import { pathOf } from '../optional-programs.ts';
import { type CellOutput, codeCells } from './format.ts';

const TIMEOUT_MS = 600_000;

/** Executes a notebook in its folder. @returns the outputs of each code cell */
export function pythonOutputs(path: string): CellOutput[][] {
  const python = pathOf('jupyter');
  if (python === undefined) throw new Error('Jupyter is not installed (notebooks/README.md)');
  // The first import of pyplot may print a message about its font cache. In a notebook, that would be part of the output.
  execFileSync(python, ['-c', 'import matplotlib.pyplot'], { stdio: 'ignore', timeout: TIMEOUT_MS });
  const options = ['--to', 'notebook', '--execute', '--stdout', '--ExecutePreprocessor.record_timing=False'];
  const executed = execFileSync(python, ['-m', 'nbconvert', ...options, path], {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    maxBuffer: 2 ** 26,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return codeCells(JSON.parse(executed)).map((cell) => cell.outputs);
}
