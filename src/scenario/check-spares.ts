import type { CheckContext } from './check-context.ts';

/** A spare member starts outside the cluster, so it cannot be the first leader. Only a spare or removed member can be added. */
export function checkSpares({ file, members, add }: CheckContext): void {
  if (members === undefined) return;
  const spares = members.filter(({ spare }) => spare).map(({ name }) => name);
  const { leader } = file.cluster ?? {};
  if (spares.length === members.length) {
    const hint = 'leave out spare: true where a member is there from the start';
    add({ path: ['cluster', 'members'], message: 'expected a member that is not spare, found none', hint });
  } else if (leader !== undefined && spares.includes(leader)) {
    const hint = 'a spare one joins later';
    add({
      path: ['cluster', 'leader'],
      message: `expected a member that is there from the start, found ${leader}`,
      hint,
    });
  }

  // Check the target of each `add-learner` fault. `change-members` may have removed a member before.
  const addable = new Set(spares);
  for (const [i, { action, target } = { action: '', target: '' }] of (file.faults ?? []).entries()) {
    if (typeof target !== 'string') continue;
    if (action === 'change-members') addable.add(target);
    if (action !== 'add-learner' || addable.has(target) || !members.some(({ name }) => name === target)) continue;
    const message = `expected a member that is not in the cluster yet, found ${target}`;
    add({ path: ['faults', i, 'target'], message, hint: `in cluster.members, write { name: ${target}, spare: true }` });
  }
}
