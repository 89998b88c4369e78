/* Notes in the timeline that verdicts and the playground recognise. */

export const ALL_NODES_READY = 'all nodes are Ready again';

/** @param component `controller manager` or `scheduler` */
export function leaseLostNote(component: string): string {
  return `the ${component} loses its lease and restarts`;
}
