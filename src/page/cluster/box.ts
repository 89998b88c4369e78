import { onBeforeUnmount, onMounted, type Ref, shallowRef, useTemplateRef } from 'vue';
import type { Size } from '../stage/layout.ts';

/** The size of the element with this `ref` in a component's template, px. Call it in that component. */
export function useBox(name: string): Readonly<Ref<Size>> {
  const element = useTemplateRef<Element>(name);
  const box = shallowRef<Size>({ width: 600, height: 340 });
  const observer = new ResizeObserver(([entry]) => {
    const { width, height } = entry!.contentRect;
    // A hidden element has size 0, which is useless for layout, so the last size is kept.
    if (width > 0) box.value = { width: Math.round(width), height: Math.round(height) };
  });
  onMounted(() => observer.observe(element.value!));
  onBeforeUnmount(() => observer.disconnect());
  return box;
}
