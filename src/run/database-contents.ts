import type { Prefill } from '../model/etcd/index.ts';
import { countText } from '../words/number.ts';

/** Describes a database's initial contents: `4,400 events and 1,100 pods, in 24 MB`. Undefined unless they are divided by kind. */
export function databaseContents({ parts, sizeBytes }: Prefill): string | undefined {
  if (parts === undefined) return undefined;

  // A prefix looks like `/registry/pods/`.
  const kinds = parts.map(({ prefix, keys }) => `${countText(keys)} ${prefix.split('/')[2]}`);
  return `${kinds.join(' and ')}, in ${countText(sizeBytes / 1e6)} MB`;
}
