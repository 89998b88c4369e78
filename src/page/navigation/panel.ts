import { ref } from 'vue';

/** A panel that the header opens beside the playground: the YAML editor, or the options for sharing and export. */
export type Panel = 'yaml' | 'share';

export const panel = ref<Panel>();

export function togglePanel(name: Panel): void {
  panel.value = panel.value === name ? undefined : name;
}
