import { escapeXml } from '../../report/figure-frame.js';

/** A part of the page that stands by itself, in an iframe of another page. */
export interface Embed {
  /** `cluster`, or the name of a chart. */
  readonly shows: string;
  /** The name of a question or of a scenario that ships, or a packed run. */
  readonly source: string;
  /** The id of the sentence's number that can be dragged. */
  readonly drag?: string | undefined;
  /** Default: as the reader's system says. */
  readonly theme?: 'light' | 'dark' | undefined;
}

export const CLUSTER = 'cluster';

/** @param address what follows `#/embed/`: `requests/leader-dies?drag=distance` */
export function embedAt(address: string): Embed {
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

/** The HTML that shows an embed. @param title says what it is to those who cannot see it */
export function embedCode(
  url: string,
  { title, heightPx }: { readonly title: string; readonly heightPx: number },
): string {
  const look = `width="100%" height="${heightPx}" style="border: 0; max-width: 900px" loading="lazy"`;
  return `<iframe src="${escapeXml(url)}" title="${escapeXml(title)}" ${look}></iframe>`;
}
