import { ref } from 'vue';

/** A panel that the header opens beside the playground: the scenario's text, or ways to take the run along. */
export type Panel = 'yaml' | 'share';

export const panel = ref<Panel>();

export function togglePanel(name: Panel): void {
  panel.value = panel.value === name ? undefined : name;
}
