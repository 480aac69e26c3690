import { DescribedResponses, type DescribedApi } from './described-responses.js';
import { readSharedDescription, shareDescription } from './shared-description.js';

/** Loaded before each test file: compares every response that a test reads with the description of the API. */
const plainFetch = globalThis.fetch;
/** By origin; `undefined` for servers that are no agents. */
const descriptions = new Map<string, Promise<DescribedResponses | undefined>>();

async function fetchDescription(origin: string): Promise<DescribedResponses | undefined> {
  const response = await plainFetch(`${origin}/v1/openapi.json`);
  if (!response.ok) return undefined;
  const api = (await response.json()) as DescribedApi;
  shareDescription(api);
  return new DescribedResponses(api);
}

/** If the agent stops meanwhile, its response stays unchecked, and the next one asks again. */
function descriptionAt(origin: string): Promise<DescribedResponses | undefined> {
  const description =
    descriptions.get(origin) ??
    fetchDescription(origin).catch(() => {
      descriptions.delete(origin);
      return undefined;
    });
  descriptions.set(origin, description);
  return description;
}

globalThis.fetch = async (input, init) => {
  const response = await plainFetch(input, init);
  const { origin, pathname } = new URL(input instanceof Request ? input.url : input);
  const type = response.headers.get('content-type')?.replace(/;.*/, '') ?? '';
  // Other content has no form that could be compared. Streams may never end.
  if (type !== 'application/json' || !response.headers.has('content-length') || !isOfApi(pathname)) return response;
  const method = init?.method ?? 'GET';
  const read = { method, path: pathname, status: response.status, type, text: await response.clone().text() };
  if (readSharedDescription()?.accepts(read) === true) return response;
  const problem = (await descriptionAt(origin))?.problem(read);
  if (problem !== undefined) throw new Error(`the response to ${method} ${pathname} is not as described: ${problem}`);
  return response;
};

/** For a test file whose agents run different releases, where one can relay fields that its description lacks. */
export function stopCheckingResponses(): void {
  globalThis.fetch = plainFetch;
}

const isOfApi = (path: string): boolean => /^\/(v1|\.well-known)\//.test(path);
