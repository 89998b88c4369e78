import type { Classifier } from '../model/forecast/classifier.js';
import { BadModel } from '../model/forecast/model-node.js';
import { readModel } from '../model/forecast/read-model.js';

/** Stands in for `src/run/forecast/models.ts`, which reads the same files from the disk. */
const SHIPPED = import.meta.glob<string>('../../models/*-xgboost.json', {
  query: '?raw',
  import: 'default',
  eager: true,
});

export const ORACLE = 'oracle';

export function loadModel(name: string): Classifier {
  const text = SHIPPED[`../../models/${name}.json`];
  if (text === undefined) throw new BadModel(`the playground does not have the model "${name}"; the command line does`);
  return readModel(text, `${name}.json`);
}
