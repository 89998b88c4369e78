import type { Drill, DrilledScenario } from './drill.js';
import { apiserversOf, type Site, sitesOf } from './sites.js';

/** The zone that most members share; of several, the leader's. Without zones, the leader's machine. */
function worstSite(scenario: DrilledScenario): Site {
  const { leader } = scenario.cluster;
  const size = ({ members }: Site): number => members.length + (members.includes(leader) ? 0.5 : 0);
  return sitesOf(scenario).reduce((worst, site) => (size(site) > size(worst) ? site : worst));
}

export const zoneGone: Drill = {
  name: 'zone-gone',
  title: 'a zone is gone',
  summary:
    "everything in the leader's zone loses power and network at once, permanently; without zones, the leader's machine does",
  plan(scenario) {
    if (scenario.cluster.members.length === 1)
      return { whyNot: 'there is one member only, and everything would be gone' };
    const site = worstSite(scenario);
    return {
      title: site.isZone ? `zone ${site.name} is gone` : 'a machine is gone',
      whom: site.name,
      faults: site.members.map((target) => ({ action: 'power-off', target, ...(site.isZone && { zone: true }) })),
      goneApiservers: apiserversOf(scenario, site),
      // With requests under way, clients notice that nothing is acknowledged.
      patienceUs: scenario.client.keepaliveTimeoutUs,
    };
  },
};
