import type { RegisterRecord } from './jepsen-log.ts';
import { addTo } from './lists.ts';
import { describeRegisterInput, type RegisterOperation, registerModel } from './register-model.ts';
import { DEFAULT_SEARCH_LIMIT, search } from './search.ts';
import { type Judge, shrink } from './shrink.ts';
import type { Contradiction, HistoryVerdict } from './verdict.ts';

const judge: Judge<RegisterOperation> = {
  model: () => registerModel,
  withoutAnswer: (op) => (op.kind === 'read' ? undefined : op),
};

/**
 * Judges whether a history of registers is linearizable. Registers are independent, so each is judged on its own.
 *
 * Source: locality, Herlihy & Wing 1990, theorem 1.
 *
 * @param limit the number of search states to try for each register before giving up
 */
export function judgeRegisters(records: readonly RegisterRecord[], limit = DEFAULT_SEARCH_LIMIT): HistoryVerdict {
  const registers = new Map<string, RegisterRecord[]>();
  for (const record of records) addTo(registers, record.key, record);
  const counts = { operations: records.length, partitions: registers.size };
  let verdict: HistoryVerdict['verdict'] = 'linearizable';
  for (const key of [...registers.keys()].sort()) {
    const operations = registers.get(key)!;
    const result = search(operations, registerModel, limit);
    if (result.kind === 'undecided') verdict = 'undecided';
    if (result.kind !== 'not-linearizable') continue;
    const kept = shrink(operations, judge, result.time) as readonly RegisterRecord[];
    return { verdict: 'not-linearizable', ...counts, explanation: explain(key, kept) };
  }
  return { verdict, ...counts, explanation: undefined };
}

function explain(key: string, operations: readonly RegisterRecord[]): Contradiction {
  const name = key === '' ? 'the register' : `register ${key}`;
  const reason =
    operations.length === 1
      ? `nothing that began before it returned explains what it found in ${name}`
      : `no order of these ${operations.length} operations on ${name} gives these answers, whatever the others did`;
  return {
    property: 'Linearizability',
    reason,
    operations: operations.map(({ client, op, invoked, returned }) => ({
      client,
      asked: describeRegisterInput(op),
      answer: op.kind === 'read' ? op.value : 'ok',
      invoked,
      returned,
    })),
  };
}
