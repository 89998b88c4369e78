import { describe, expect, test } from 'vitest';
import { BatchWriter, Cpu, Program, Simulator } from '../../src/engine/index.ts';

function writer(options?: { outUsPerByte?: number; next?: boolean }) {
  const simulator = new Simulator(1);
  const program = new Program(new Cpu(simulator, 1));
  const written: [string, number][] = [];
  const note = (frame: string): void => void written.push([frame, simulator.nowUs]);
  return {
    simulator,
    program,
    written,
    note,
    writer: new BatchWriter<string>(program, { wakeUs: 10, write: note, ...options }),
  };
}

describe('a batch writer', () => {
  test('encodes all queued frames and writes them in one batch', () => {
    const { simulator, writer: own, written } = writer({ next: true });
    own.push('a', 100, 5);
    own.push('b', 100, 5);
    own.push('c', 100, 5);
    simulator.run();
    expect(written).toEqual([
      ['a', 15],
      ['b', 35],
      ['c', 35],
    ]);
  });

  test('spends CPU time per byte after a write, which delays only the next batch', () => {
    const { simulator, program, writer: own, written } = writer({ outUsPerByte: 0.5, next: true });
    own.push('a', 100, 0);
    own.push('b', 40, 0);
    simulator.run();
    expect(written).toEqual([
      ['a', 10],
      ['b', 70],
    ]);
    expect(program.busyUs).toBe(10 + 50 + 10 + 20);
  });

  test('adds frames that arrive while it waits for a core to its batch, unless they are slow to encode', () => {
    const timesWith = (costUs: number): readonly number[] => {
      const { simulator, program, writer: own, written } = writer();
      program.run(100, () => own.push('b', 1, costUs), undefined);
      own.push('a', 1, 0);
      simulator.run();
      return written.map(([, atUs]) => atUs);
    };
    expect(timesWith(0)).toEqual([110, 110]);
    expect(timesWith(500)).toEqual([110, 620]);
  });

  test('waits behind queued work unless the `next` option is set', () => {
    const inLine = writer();
    const next = writer({ next: true });
    for (const { program, note, writer: own, simulator } of [inLine, next]) {
      program.run(100, note, 'running');
      program.run(100, note, 'in line');
      own.push('frame', 1, 0);
      simulator.run();
    }
    expect(inLine.written.map(([frame]) => frame)).toEqual(['running', 'in line', 'frame']);
    expect(next.written.map(([frame]) => frame)).toEqual(['running', 'frame', 'in line']);
  });

  test('discards queued frames when cleared, but still writes later frames', () => {
    const { simulator, writer: own, written } = writer();
    own.push('lost', 1, 0);
    own.clear();
    simulator.run();
    own.push('kept', 1, 0);
    simulator.run();
    expect(written.map(([frame]) => frame)).toEqual(['kept']);
  });
});
