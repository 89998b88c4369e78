import { expect, test } from 'vitest';
import { withoutCommentSecrets } from '../../src/scenario/comment-secrets.ts';

test.each([
  [
    '# from https://bob:pw@prom.example.org/api?token=1\nname: a\n',
    '# from https://***@prom.example.org/api?***\nname: a\n',
  ],
  ['name: a # bob:pw@prom:9090\r\nseed: 2\r\n', 'name: a # ***@prom:9090\r\nseed: 2\r\n'],
  [
    '\uFEFFa: { b: 1, # http://u:p@h\n  c: [] }\n---\n# http://u:p@h',
    '\uFEFFa: { b: 1, # http://***@h\n  c: [] }\n---\n# http://***@h',
  ],
])('the secrets in the comments of %j are hidden', (text, expected) => {
  expect(withoutCommentSecrets(text)).toBe(expected);
});

test.each([
  'description: |\n  # https://example.org/?q=1\nname: a\n',
  'description: "see # https://example.org/?q=1"\n',
  '# https://example.org/docs, by me@example.org, with etcd:v3.6@sha256:12ab\nname: a\n',
])('%j stays as it is', (text) => {
  expect(withoutCommentSecrets(text)).toBe(text);
});
