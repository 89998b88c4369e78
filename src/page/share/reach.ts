/*
 * Classifies the page's URL by who can open it, so that the page can warn before a user shares a link that only works
 * locally.
 */

/** `disk`: not HTTP, such as a file: URL. `computer`: loopback. `network`: a private network. `web`: any other host. */
export type Reach = 'disk' | 'computer' | 'network' | 'web';

const LOOPBACK = /^(127\.\d+\.\d+\.\d+|0\.0\.0\.0|\[::1?\]|(.+\.)?localhost)$/;
const PRIVATE = /^((10\.\d+|192\.168|169\.254|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+|\[f[cd]\w\w:.*|.+\.local)$/;

export function reachOf(address: string): Reach {
  const { protocol, hostname } = new URL(address);
  if (protocol !== 'http:' && protocol !== 'https:') return 'disk';
  if (LOOPBACK.test(hostname)) return 'computer';
  return PRIVATE.test(hostname) ? 'network' : 'web';
}

/** Normalises a typed URL and drops its fragment; undefined unless it is a valid HTTP or HTTPS URL. */
export function webAddress(typed: string): string | undefined {
  const text = typed.trim().replace(/#.*/s, '');
  if (!/^https?:\/\/\S+$/i.test(text)) return undefined;
  try {
    return new URL(text).href;
  } catch {
    return undefined;
  }
}

/** Whether links would open on this computer only. */
export function isPrivate(reach: Reach): boolean {
  return reach === 'disk' || reach === 'computer';
}
