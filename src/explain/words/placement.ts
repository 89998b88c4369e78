import type { ResolvedScenario } from '../../scenario/config.ts';
import { apiserverHosts, siteOfZone, zonesOf } from '../../scenario/placement.ts';
import { listed } from '../../words/list.ts';

/**
 * Where members and API servers are: `zone cloud: w; zone dc1: a1, a2 and API server 1; zone dc2: b1, b2 and API server 2`.
 *
 * @returns empty if there are no zones and every API server has a machine of its own
 */
export function placementText(settings: ResolvedScenario): string {
  const { cluster, workload } = settings;
  const program = workload.kind.startsWith('kube') ? 'API server' : 'client';
  const programs = (numbers: readonly number[]): readonly string[] =>
    numbers.map((number) => (cluster.apiservers === 1 ? `the ${program}` : `${program} ${number + 1}`));
  const hosts = apiserverHosts(settings);
  const [who, runs] = hosts.length === 1 ? [`the ${program}`, 'runs'] : [`${program}s`, 'run'];
  const stacked = cluster.topology === 'stacked' ? [`${who} ${runs} beside ${listed(hosts)}`] : [];
  const zones = zonesOf(settings);
  const sites = (zones.length === 0 ? [] : [...zones, undefined]).flatMap((zone) => {
    const { members, apiservers } = siteOfZone(settings, zone);
    const here = [...members, ...programs(apiservers)];
    return here.length === 0 ? [] : [`${zone === undefined ? 'no zone' : `zone ${zone}`}: ${listed(here)}`];
  });
  return [...sites, ...stacked].join('; ');
}
