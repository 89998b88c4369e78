/*
 * The clause of a scenario's sentence that names the balancer.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. Each balancer
 * declares a *phrase*: a template for its words, in which the words in [brackets] open the menu of balancers.
 */

import type { BalancerChoice } from '../../engine/index.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import type { MenuChoice, SentencePart } from './control.ts';
import { type DescribedScenario, memberNames } from './described.ts';
import { BALANCER_GROUPS, byHeading, headingIn, OTHERS } from './menus.ts';
import { type PhraseContext, phraseParts, phraseText } from './phrase.ts';

/** Whether there are requests, and more than one member that they could go to. */
export function hasBalancer({ workload, cluster }: ResolvedScenario): boolean {
  return workload.kind !== 'idle' && cluster.topology !== 'stacked' && cluster.members.length > 1;
}

/** Where requests go: `requests are routed by round robin`. */
export function balancerClause(described: DescribedScenario): readonly SentencePart[] {
  const { settings, choices } = described;
  const { balancer } = settings.client;
  const declared = choices.balancers.find(({ name }) => name === balancer.name) ?? { name: balancer.name, summary: '' };
  const others = balancerChoices(described);
  return ['requests are routed ', ...phraseParts(declared, contextOf(described, balancer, others))];
}

/** The menu of balancers, each described by the phrase that it declares. */
export function balancerChoices(
  described: DescribedScenario,
  balancers = described.choices.balancers,
): readonly MenuChoice[] {
  const { balancer } = described.settings.client;
  return byHeading(balancers, BALANCER_GROUPS).map((choice) => {
    const isChosen = choice.name === balancer.name;
    const context = contextOf(described, isChosen ? balancer : { name: choice.name, options: {} }, []);
    const edits = isChosen ? [] : [{ path: 'client.balancer', value: choice.name }];
    const heading = headingIn(BALANCER_GROUPS, choice.name) ?? OTHERS;
    const explanation = choice.explanation ?? choice.summary;
    return { heading, text: phraseText(choice, context), explanation, isChosen, edits };
  });
}

/** What is needed to fill in a balancer's phrase. @param others the menu of balancers */
function contextOf(
  described: DescribedScenario,
  { name, options }: BalancerChoice,
  others: readonly MenuChoice[],
): PhraseContext {
  return {
    id: 'client.balancer',
    label: 'balancer',
    written: options,
    others: { kind: 'choice', options: others },
    fallback: (own) => `by [${own}]`,
    bindOption: (option) => ({
      id: `client.balancer.${option}`,
      members: memberNames(described),
      // Replace the whole setting, since the YAML may have only the balancer's name instead of a map.
      edit: (value) => [{ path: 'client.balancer', value: { name, ...options, [option]: value } }],
    }),
  };
}
