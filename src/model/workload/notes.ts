/* Lines of a run's timeline that are defined once, because the run's summary and the browser UI recognise them by their text. */

export const ALL_NODES_READY = 'all nodes are Ready again';

/** @param component `controller manager` or `scheduler` */
export function leaseLostNote(component: string): string {
  return `the ${component} loses its lease and restarts`;
}
