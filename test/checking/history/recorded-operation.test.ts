import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { judgeEtcdHistory, type RecordedOperation } from '../../../src/checking/index.ts';
import { ETCD_ERRORS } from '../../../src/model/api/index.ts';

/** Recorded on three members of etcd 3.6.14 with a quota of 400 KiB, under puts of 32 KB. */
const HISTORY: readonly RecordedOperation[] = readFileSync(new URL('full-quota.jsonl', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line));

describe('a real history in which puts took effect but returned NOSPACE', () => {
  it('is linearizable', () => {
    expect(judgeEtcdHistory(HISTORY).verdict).toBe('linearizable');
  });

  it('is not linearizable if NOSPACE is replaced by an error that occurs before the proposal', () => {
    const refused = HISTORY.map((operation) => {
      const { outcome } = operation;
      const isFull = outcome?.kind === 'error' && outcome.text === ETCD_ERRORS.noSpace.text;
      return isFull ? { ...operation, outcome: ETCD_ERRORS.tooManyRequests } : operation;
    });
    expect(judgeEtcdHistory(refused).verdict).toBe('not-linearizable');
  });
});
