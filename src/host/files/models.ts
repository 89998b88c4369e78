/*
 * Finds and loads *models*: JSON files with a trained classifier, which tells from a leader's metrics whether the leader is
 * delayed or overloaded. The balancer `pick-leader-forecast` names either a model that ships in models/ or a user's file.
 */

import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { optionValues } from '../../engine/index.ts';
import { FORECASTER_OPTIONS, pickLeaderForecast } from '../../model/client/balancers/pick-leader-forecast.ts';
import type { Classifier } from '../../model/forecast/classifier.ts';
import { BadModel } from '../../model/forecast/model-node.ts';
import { readModel } from '../../model/forecast/read-model.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { fileInput, type Input } from './identity.ts';
import { readTextFile, UnreadableFile } from './text-file.ts';

/** The path is the same from src/ and from dist/. */
const SHIPPED_FOLDER = fileURLToPath(new URL('../../../models/', import.meta.url));

/** Name of a classifier that is never wrong, because it knows the active faults. */
export const ORACLE = 'oracle';

/** Names of the models in `models/`, sorted. */
export function shippedModels(): string[] {
  if (!existsSync(SHIPPED_FOLDER)) return [];
  return readdirSync(SHIPPED_FOLDER)
    .filter((file) => file.endsWith('.json'))
    .map((file) => file.slice(0, -'.json'.length))
    .sort();
}

/** Why a classifier, which may be the oracle, cannot be used; undefined if it can. */
export function modelProblem(name: string): string | undefined {
  if (name === ORACLE) return undefined;
  try {
    loadModel(name, [ORACLE]);
    return undefined;
  } catch (error) {
    if (error instanceof BadModel) return error.message;
    throw error;
  }
}

/**
 * Loads a model that ships, by name, or any other by its file.
 *
 * @param others further names that the caller accepts, for the error message
 * @throws BadModel if there is no such model, or the file is not one
 */
export function loadModel(name: string, others: readonly string[] = []): Classifier {
  return modelFrom(modelText(name, others), name);
}

function modelFrom(text: string, name: string): Classifier {
  return readModel(text, name.endsWith('.json') ? name : `${name}.json`);
}

/** The model that a scenario names. Its file is read once, so the fingerprint in `input` always matches what `load` parses. */
export interface ScenarioModel {
  readonly input: Input;
  readonly load: () => Classifier;
}

/** @returns undefined if the scenario uses no model @throws BadModel */
export function modelOf({ client: { balancer } }: ResolvedScenario): ScenarioModel | undefined {
  if (balancer.name !== pickLeaderForecast.name) return undefined;
  const { model } = optionValues(FORECASTER_OPTIONS, balancer.options);
  if (model === ORACLE) return undefined;
  const text = modelText(model, [ORACLE]);
  return { input: fileInput(model, text), load: () => modelFrom(text, model) };
}

/** The content of a model's file. @throws BadModel */
export function modelText(name: string, others: readonly string[] = []): string {
  const isFile = name.endsWith('.json');
  const shipped = shippedModels();
  if (!isFile && !shipped.includes(name)) {
    throw new BadModel(`no model "${name}"; expected ${[...shipped, ...others].join(', ')} or a file.json`);
  }
  try {
    return readTextFile(isFile ? name : `${SHIPPED_FOLDER}${name}.json`, { expected: 'a model' });
  } catch (error) {
    throw error instanceof UnreadableFile ? new BadModel(error.message) : error;
  }
}
