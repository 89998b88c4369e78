import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { Load, RealServers } from './real-servers.ts';

const PUTS = 40;
const GETS = 20;

// Retry, because a machine that stalls for seconds distorts the real rates. A bug in import fails every attempt.
describe('a real cluster under load', { tags: ['etcd', 'prometheus'], retry: 3 }, () => {
  let servers: RealServers;
  let load: Load;
  let members: readonly string[];
  let prometheus: string;

  beforeAll(async () => {
    servers = new RealServers();
    members = await servers.etcd(3);
    prometheus = await servers.prometheus(members);
    load = new Load(members, { puts: PUTS, gets: GETS });
  });

  afterAll(async () => {
    load?.stop();
    await servers?.stop();
  });

  const importing = async (...sources: readonly string[]) => {
    const file = join(emptyFolder(), 'real.yaml');
    const { exitCode, stdout, stderr } = await invoke('import', ...sources, '--out', file);
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
    return { file, stdout, written: parse(readFileSync(file, 'utf8')) };
  };

  const hasTheRates = ({ streams }: { streams: Record<string, { rate: string }> }) => {
    const isNear = (wanted: number) => (rate: number) => rate > 0.8 * wanted && rate < 1.2 * wanted;
    expect(Number.parseFloat(streams['puts']!.rate)).toSatisfy(isNear(PUTS));
    expect(Number.parseFloat(streams['reads']!.rate)).toSatisfy(isNear(GETS));
  };

  it('is imported from its members as a runnable scenario', { tags: 'slow' }, async () => {
    const { file, stdout, written } = await importing(...members, '--for', '8s');
    expect(written.cluster.members).toHaveLength(3);
    expect(written.cluster.leader).toMatch(/^m[123]$/);
    hasTheRates(written.workload);
    expect(stdout).toMatch(/^fsync, mean .* ms +copied\n[\s\S]*The twin /m);
    expect(await invoke('run', file, '--set', 'stop.after=5s')).toMatchObject({ exitCode: 0, stderr: '' });
  });

  // Prometheus has collected its 8 s of samples during the test above.
  it('is imported from Prometheus', { tags: 'slow' }, async () => {
    const chosen = ['--match', 'job="etcd"', '--range', '8s'];
    const { written } = await importing('--prometheus', prometheus, ...chosen, '--no-run');
    expect(written.cluster.members).toHaveLength(3);
    hasTheRates(written.workload);
  });
});
