/*
 * The built-in scenarios of scenarios/, bundled into the page. Most begin their description with the question that they
 * answer.
 */
import { topicsOf } from './topics.js';

const FILES = import.meta.glob<string>('../../../scenarios/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});

/** The text of each scenario that ships, by name. */
export const SHIPPED: ReadonlyMap<string, string> = new Map(
  Object.entries(FILES).map(([path, text]) => [path.split('/').at(-1)!.replace('.yaml', ''), text]),
);

/** The scenarios' questions, grouped by topic. */
export const SHIPPED_TOPICS = topicsOf(SHIPPED);

/** Each scenario's question, by the scenario's name. */
export const SHIPPED_QUESTIONS: ReadonlyMap<string, string> = new Map(
  SHIPPED_TOPICS.flatMap(({ questions }) => questions.map(({ name, text }) => [name, text] as const)),
);
