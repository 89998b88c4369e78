import { describe, expect, test } from 'vitest';
import { describeMessage, describeReady, quoteData } from './describe.ts';
import { message, TestNode } from './test-node.ts';

describe('formatting Raft messages', () => {
  // The expected strings are the output of Go's %q.
  test.each([
    ['plain text', '"plain text"'],
    ['"quoted" \\', '"\\"quoted\\" \\\\"'],
    ['\u0007\b\f\n\r\t\v', '"\\a\\b\\f\\n\\r\\t\\v"'],
    ['\u0000\u001b\u007f', '"\\x00\\x1b\\x7f"'],
    ['é ✓ 😀 e\u0301', '"é ✓ 😀 e\u0301"'],
    ['\u00a0\u200b\u2028\ufeff', '"\\u00a0\\u200b\\u2028\\ufeff"'],
    ['\u{e0001}', '"\\U000e0001"'],
    [undefined, '""'],
    [17, '"17"'],
  ])('the data %j is quoted as %s', (data, text) => {
    expect(quoteData(data)).toBe(text);
  });

  test('a read context is printed as an entry in a message and as bytes in a Ready, as in etcd', () => {
    const node = new TestNode(1, { voters: [1] });
    node.lead();
    node.drain();
    node.raw.readIndex('ab');
    expect(describeReady(node.raw.ready())).toBe('Ready MustSync=false:\nReadStates [{1 [97 98]}]\n');

    for (const type of ['MsgReadIndex', 'MsgReadIndexResp'] as const) {
      expect(describeMessage(message(type, 2, 1, { term: 0, index: 3, context: 'ab' }))).toBe(
        `2->1 ${type} Term:0 Log:0/3 Entries:[0/0 EntryNormal "ab"]`,
      );
    }
  });

  test('member ids are printed in hexadecimal, and id 0 as None', () => {
    expect(describeMessage(message('MsgHeartbeat', 0, 255, { term: 1 }))).toBe('None->ff MsgHeartbeat Term:1 Log:0/0');
  });
});
