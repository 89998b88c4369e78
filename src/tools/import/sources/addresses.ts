import { UsageError } from '../../../cli/failure.ts';
import { hiddenAddress } from '../../../words/address.ts';
import type { ParsedInput } from '../parsed-input.ts';
import { readText } from './files.ts';
import { Address } from './http.ts';

export const isAddress = (source: string): boolean => /^https?:\/\//i.test(source);

interface Pause {
  /** Time between the two scrapes; 0 scrapes once. */
  readonly seconds: number;
  /** Called before the pause. */
  readonly begins: () => void;
}

/**
 * Scrapes the /metrics of running processes twice, so that the increase of their counters shows the current load.
 *
 * @throws UsageError
 */
export async function readAddresses(addresses: readonly string[], pause: Pause): Promise<readonly ParsedInput[]> {
  if (addresses.length === 0) return [];
  const urls = addresses.map(metricsAddress);
  const first = await readAll(urls);
  if (pause.seconds === 0) return first;
  pause.begins();
  await new Promise((resolve) => setTimeout(resolve, pause.seconds * 1000));
  return [...first, ...(await readAll(urls))];
}

/** `http://10.0.0.1:2381` means its /metrics page. */
function metricsAddress(text: string): Address {
  const address = Address.read(text);
  if (address === undefined) {
    throw new UsageError(`${hiddenAddress(text)}: is not a valid URL`, 'for example, http://10.0.0.1:2381/metrics');
  }
  return address.path === '/' ? address.at('/metrics') : address;
}

async function readAll(urls: readonly Address[]): Promise<readonly ParsedInput[]> {
  const all = await Promise.all(
    urls.map(async (url) => {
      const text = await url.fetchText();
      const atSec = Date.now() / 1000;
      const parsedInputs = readText(text, url.host);
      if (!parsedInputs?.some(({ kind }) => kind === 'member-scrape' || kind === 'apiserver-scrape')) {
        const isPrometheus = parsedInputs?.some(({ kind }) => kind === 'recorded-metrics');
        const hint = isPrometheus ? `for a Prometheus server, use --prometheus ${url.origin}` : undefined;
        throw new UsageError(`${url}: is not the /metrics endpoint of etcd or kube-apiserver`, hint);
      }
      return parsedInputs.map((input) => ({ ...input, atSec, endpoint: url.host }) as ParsedInput);
    }),
  );
  return all.flat();
}
