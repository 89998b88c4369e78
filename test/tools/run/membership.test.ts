/* `etcdsim run` calls a removal a removal and an addition an addition, but keeps the values that programs read. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

async function run(...faults: readonly string[]) {
  const folder = emptyFolder();
  const file = join(folder, 'plan.yaml');
  writeFileSync(
    file,
    `name: plan
cluster: { members: [m1, m2, m3, { name: m4, spare: true }, { name: m5, spare: true }], leader: m1 }
workload: { kind: open-loop, operations: put, rate: 10/s }
faults: [${faults.join(', ')}]
stop: { after: 16s }`,
  );
  const { stdout } = await invoke('run', file, '--jobs', '1', '--out', join(folder, 'out'));
  const stored = (name: string): string => readFileSync(join(folder, 'out', name), 'utf8');
  const roles = Object.fromEntries(
    [...stdout.matchAll(/^(m\d) +([a-z]+) +\d/gm)].map(([, name, role]) => [name, role]),
  );
  return {
    text: stdout.replace(/\n {2}(?=\S)/g, ' '),
    roles,
    svg: stored('run.svg'),
    json: JSON.parse(stored('run.json')),
  };
}

test('a removal and an addition are named in the timeline, the table, the verdict and the figure', async () => {
  const { text, roles, svg, json } = await run(
    '{ at: 6s, action: change-members, change: add, target: m4 }',
    '{ at: 12s, action: change-members, target: m3 }',
  );
  expect(text).toMatch(/6\.000 s {2}add m4\n.*12\.000 s {2}remove m3\n/s);
  expect(text).toMatch(/the addition of m4 \(at 6 s\)/i);
  expect(text).toMatch(/the removal of m3 \(at 12 s\)/i);
  expect(roles).toEqual({ m1: 'leader', m2: 'follower', m3: 'removed', m4: 'follower', m5: 'down' });
  expect(svg).toMatch(/>add m4<.*>remove m3</s);
  expect(svg).not.toMatch(/<rect[^>]*class="fault"/);
  expect(json.members[2]).toMatchObject({ name: 'm3', role: 'down' });
});

test('a member whose removal was reversed or refused is not called removed', async () => {
  const reversed = await run('{ at: 6s, action: change-members, target: m3, for: 5s }');
  expect(reversed.roles['m3']).toBe('follower');
  expect(reversed.svg).toMatch(/<rect[^>]*class="fault"/);

  const refused = await run('{ at: 1s, action: crash, target: m2 }', '{ at: 9s, action: change-members, target: m3 }');
  expect(refused.text).toContain('remove m3 is refused');
  expect(refused.roles).toMatchObject({ m2: 'down', m3: 'follower' });
});
