/*
 * Lets one real cluster serve many sequences of the differential test (step.ts defines the terms). Its revisions, terms and indexes
 * keep increasing, so both sides count them from the beginning of the sequence.
 *
 * Example: a sequence begins at the real revision 501, which stands for revision 1 of an empty store. The offset is 500: a read at
 * revision 3 is sent as one at 503, and a response's 504 is compared as 4. A revision of 0 means "none", and stays 0.
 */

export interface Offsets {
  readonly revision?: number;
  readonly term: number;
  readonly index: number;
}

const COUNTERS: Readonly<Record<string, keyof Offsets>> = {
  revision: 'revision',
  startRevision: 'revision',
  createRevision: 'revision',
  modRevision: 'revision',
  compactRevision: 'revision',
  raftTerm: 'term',
  raftIndex: 'index',
  raftAppliedIndex: 'index',
};

/** A copy of a request or an observation, with the offsets added (`sign` 1) or subtracted (`sign` -1). */
export function shifted<Message>(message: Message, offsets: Offsets, sign: 1 | -1): Message {
  if (Array.isArray(message)) return message.map((item) => shifted(item, offsets, sign)) as Message;
  if (typeof message !== 'object' || message === null) return message;
  const copy = { ...message } as Record<string, unknown>;
  const comparesRevisions = copy['target'] === 'create' || copy['target'] === 'mod';
  for (const [name, value] of Object.entries(copy)) {
    const counter = name === 'operand' && comparesRevisions ? 'revision' : COUNTERS[name];
    if (counter === undefined) copy[name] = shifted(value, offsets, sign);
    else if (typeof value === 'number' && value !== 0) copy[name] = value + sign * (offsets[counter] ?? 0);
  }
  return copy as Message;
}
