import { escapeXml } from '../../report/figures/figure-frame.ts';

/** A part of the page that stands by itself, in an iframe of another page. */
export interface Embed {
  /** `cluster`, or the name of a chart. */
  readonly shows: string;
  /** What to run: the name of a built-in question or scenario, or a run that is encoded as in a shared link. */
  readonly source: string;
  /** The id of the number that the reader can drag in the scenario's description, such as `distance`. */
  readonly drag?: string | undefined;
  /** Default: the reader's system setting. */
  readonly theme?: 'light' | 'dark' | undefined;
}

export const CLUSTER = 'cluster';

/** @param address what follows `#/embed/`: `requests/leader-dies?drag=distance` */
export function parseEmbed(address: string): Embed {
  const [path = '', query] = address.split('?');
  const [shows = '', source = ''] = path.split('/');
  const options = new URLSearchParams(query);
  const theme = options.get('theme');
  return {
    shows,
    source,
    drag: options.get('drag') ?? undefined,
    theme: theme === 'light' || theme === 'dark' ? theme : undefined,
  };
}

export function addressOf({ shows, source, drag, theme }: Embed): string {
  const query = String(new URLSearchParams({ ...(drag && { drag }), ...(theme && { theme }) }));
  return `${shows}/${source}${query && `?${query}`}`;
}

/** The HTML that shows an embed. @param title for screen readers */
export function embedCode(
  url: string,
  { title, heightPx }: { readonly title: string; readonly heightPx: number },
): string {
  const attributes = `width="100%" height="${heightPx}" style="border: 0; max-width: 900px" loading="lazy"`;
  return `<iframe src="${escapeXml(url)}" title="${escapeXml(title)}" ${attributes}></iframe>`;
}
