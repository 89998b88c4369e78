import { describe, expect, it } from 'vitest';
import { type OperationHistory, readRobustnessReport } from '../../../src/checking/history/index.ts';
import { verdictOf } from './legal-histories.ts';

/** The report of one client that makes these calls one after another. */
function reportOf(...calls: object[]): OperationHistory {
  const lines = calls.map((call, i) => JSON.stringify({ ...call, Call: 2000 * i, Return: 2000 * i + 1000 }));
  return readRobustnessReport([
    { path: 'operations.json', client: 'c1', kind: 'operations', content: lines.join('\n') },
  ]);
}

describe('a put on a lease without an acknowledged grant', () => {
  const LeaseID = 41;
  const put = { Type: 'put-operation', Put: { Key: 'lock', LeaseID }, Range: { Start: '' }, Delete: { Key: '' } };
  const Input = { Type: 'txn', Txn: { OperationsOnSuccess: [put] } };
  const putAt = (Revision: number) => ({ Input, Output: { Txn: { Results: [{}] }, Revision } });

  it('must fail in a robustness report, which records every grant', () => {
    expect(verdictOf(reportOf(putAt(2)))).toContain('it must fail with "etcdserver: requested lease not found"');
    expect(verdictOf(reportOf({ Input, Output: { Error: 'requested lease not found' } }))).toBe('linearizable');
  });

  it('may succeed after a grant that timed out', () => {
    const grant = { Input: { Type: 'leaseGrant', LeaseGrant: { LeaseID } }, Output: { Error: 'deadline exceeded' } };
    expect(verdictOf(reportOf(grant, putAt(2)))).toBe('linearizable');
  });

  it('may succeed if the store was not empty', () => {
    expect(verdictOf(reportOf(putAt(30)))).toBe('linearizable');
  });

  it('may succeed in other histories, whose recording may have begun after the grant', () => {
    const { operations, watches } = reportOf(putAt(2));
    expect(verdictOf({ operations, watches })).toBe('linearizable');
  });
});
