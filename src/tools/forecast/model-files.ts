/*
 * The files that `forecast train` writes, and how each is recognised when the command is repeated (see cli/output/single-file.ts).
 *
 * A model's *card* is the Markdown file beside it that describes it. Users add notes to a card, and tune the thresholds in a
 * model. The card holds the checksums of both files, since the formats of models have no comments.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { checksum, type FileKind, matchesChecksum, withChecksum } from '../../cli/output/single-file.ts';
import { COUNTERS } from '../../model/forecast/features.ts';

export const cardPathOf = (modelPath: string): string => modelPath.replace(/\.json$/, '.md');

const comment = (remark: string): string => `<!-- ${remark} -->`;
const modelLine = (model: string): string => comment(`checksum of the model: ${checksum(model)}`);

export const cardWithChecksums = (card: string, model: string): string =>
  withChecksum(`${card}${modelLine(model)}\n`, comment);

export const MODEL_FILE: FileKind = {
  flag: '--out',
  what: 'a model',
  // XGBoost writes its own format. The first releases wrote no `format`.
  start: /^\s*\{\s*"(?:format":\s*"etcdsim-model-|learner":|thresholds":|features":\s*\[\s*"etcd_)/,
  isUnedited(model, path) {
    const card = cardPathOf(path);
    return existsSync(card) && statSync(card).isFile() && readFileSync(card, 'utf8').includes(modelLine(model));
  },
};

export const CARD_FILE: FileKind = {
  flag: '--out',
  what: 'a model card',
  start: /^[\w-]+: .*the rates of five of etcd's counters/m,
  isUnedited: (card) => matchesChecksum(card, comment),
};

export const PREDICTIONS_FILE: FileKind = {
  flag: '--predictions',
  what: 'a table of predictions',
  start: new RegExp(`^${COUNTERS.join(',')},p0,p1,p2,p3\n`),
};
