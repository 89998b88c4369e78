import { describe, expect, test } from 'vitest';
import { imported } from '../imported.ts';

const KNOWN = 'a=http://192.0.2.1:2380,b=http://192.0.2.2:2380';
const importedWith = (entries: string) => imported({ 'start.sh': `etcd --name a --initial-cluster ${entries}\n` });

describe('an --initial-cluster with a variable whose value no source gives', () => {
  test.each(['c=http://$MY_IP:2380', 'c=$PEER_URL'])('keeps a member whose name is known: %s', (entry) => {
    const { members, warnings, text } = importedWith(`${KNOWN},${entry}`);
    expect(members.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
    expect(warnings).toEqual([]);
    expect(text).not.toContain('$');
  });

  test.each(['$NAME=http://192.0.2.3:2380', '$MORE_MEMBERS'])('warns that members may be missing: %s', (entry) => {
    const { warnings } = importedWith(`${KNOWN},${entry}`);
    expect(warnings).toEqual([expect.stringContaining(`unknown variable in ${entry};`)]);
  });
});
