/** A response to an HTTP request, with its whole body. */
export interface FetchedText {
  readonly response: Response;
  readonly text: string;
}

/**
 * Sends a GET request and reads the body, until the signal aborts.
 *
 * `fetch` alone does not keep that deadline: on Node 20, `response.text()` never settles if the signal aborts while a compressed
 * body is being decoded. etcd and Prometheus compress their responses.
 *
 * @throws what `fetch` throws, or the signal's reason
 */
export async function fetchText(
  url: string | URL,
  request: { readonly signal: AbortSignal; readonly headers?: Record<string, string> },
): Promise<FetchedText> {
  const { signal } = request;
  const response = await fetch(url, request);
  const text = await new Promise<string>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    response.text().then(resolve, reject);
  });
  return { response, text };
}
