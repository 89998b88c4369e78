/* Groups the built-in scenarios by topic, for the playground's menu of questions. */
import { byHeading, type Groups, headingIn, OTHERS } from '../../explain/sentence/menus.js';

export interface Topic {
  readonly heading: string;
  readonly questions: readonly { readonly name: string; readonly text: string }[];
}

/** Scenario names by heading, the most commonly asked first. Scenarios that are not listed go under `OTHERS`. */
const TOPICS: Groups = {
  'When something fails': [
    'leader-crash',
    'slow-return',
    'paused-leader',
    'overtaken-change',
    'balancer-stale-pin',
    'kubernetes-full-quota',
    'full-database',
    'slow-disk-phases',
    'kubernetes-zone-returns',
    'list-storm',
    'out-of-memory',
    'forecast-thesis',
  ],
  Maintenance: [
    'etcd-upgrade',
    'kubernetes-restart',
    'kubernetes-defragment',
    'backup',
    'learner',
    'migration',
    'month-of-growth',
  ],
  'Latency and throughput': [
    'control-plane-start',
    'kubernetes-rolling-update',
    'latency-sequential',
    'latency-open-loop',
    'network-technologies',
    'apiserver-init-time',
    'check-perf',
    'hello',
  ],
  'How clients find a new leader': [
    'balancer-dead-leader',
    'balancer-lost-third',
    'balancer-stale-view',
    'balancer-recovery',
    'balancer-late-reply',
    'balancer-false-positive',
  ],
  'Load balancing': [
    'balancers',
    'thesis-init-time',
    'one-sick-member',
    'balancers-routing',
    'balancers-routing-init',
    'balancers-leader-aware',
    'balancers-hedging',
    'balancers-init',
    'balancers-far-init',
    'balancers-zones',
    'balancers-zones-init',
    'balancers-stacked',
    'balancers-stacked-init',
    'balancer-peer-bytes',
  ],
  Forecasting: ['forecast-loop', 'forecast-value', 'forecast-recorded'],
};

/**
 * Lists each scenario whose description begins with a question under its topic. A repeated question is listed once.
 *
 * @param scenarios their texts by name
 */
export function topicsOf(scenarios: ReadonlyMap<string, string>): readonly Topic[] {
  const asked = [...scenarios].flatMap(([name, text]) => {
    const description = /^description: >\n((?: {2}.*\n)+)/m.exec(text)?.[1]?.trim().replace(/\s+/g, ' ') ?? '';
    const question = /^.*?[.?](?= |$)/.exec(description)?.[0];
    return question?.endsWith('?') ? [{ name, text: question }] : [];
  });
  const sorted = byHeading(asked, TOPICS).filter(
    ({ text }, i, all) => all.findIndex((other) => other.text === text) === i,
  );
  return [...Object.keys(TOPICS), OTHERS]
    .map((heading) => ({
      heading,
      questions: sorted.filter(({ name }) => (headingIn(TOPICS, name) ?? OTHERS) === heading),
    }))
    .filter(({ questions }) => questions.length > 0);
}
