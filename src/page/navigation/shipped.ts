/* The built-in scenarios of scenarios/, bundled into the page, and the questions that are asked with them. */

import { QUESTIONS, type Question } from '../lessons/questions.ts';
import { MENU_ENTRIES, scenariosOf } from './menu.ts';

const FILES = import.meta.glob<string>('../../../scenarios/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});

/** The text of each scenario that ships, by name. */
export const SHIPPED: ReadonlyMap<string, string> = new Map(
  Object.entries(FILES).map(([path, text]) => [path.split('/').at(-1)!.replace('.yaml', ''), text]),
);

/** The question of the menu that is asked with this built-in scenario, if there is one. */
export function menuQuestion(name: string): Question | undefined {
  const entry = MENU_ENTRIES.find((each) => each.name === name);
  return entry && { name, text: entry.question, ...scenariosOf(entry, SHIPPED.get(name)!) };
}

/** One of the examples at the top of the playground, or a question of the menu. */
export function questionNamed(name: string): Question | undefined {
  return QUESTIONS.find((each) => each.name === name) ?? menuQuestion(name);
}
