/*
 * Loads the built-in forecast models in the browser. The build substitutes this file for `src/host/files/models.ts`,
 * which reads the same models from disk.
 */
import type { Classifier } from '../model/forecast/classifier.ts';
import { BadModel } from '../model/forecast/model-node.ts';
import { readModel } from '../model/forecast/read-model.ts';

/** The JSON text of each model, by path. */
const SHIPPED = import.meta.glob<string>('../../models/*-xgboost.json', {
  query: '?raw',
  import: 'default',
  eager: true,
});

/** The name of a classifier that knows the active faults, and so needs no model file. */
export const ORACLE = 'oracle';

export function loadModel(name: string): Classifier {
  const text = SHIPPED[`../../models/${name}.json`];
  if (text === undefined) throw new BadModel(`the playground does not have the model "${name}"; the command line does`);
  return readModel(text, `${name}.json`);
}
