import { createProxyAgent, PROXY_SCHEMES } from '@steppe/api/node/internal';
import { SystemClock } from '@steppe/runtime';
import { chooseProxy, openHttpRequest } from '@steppe/runtime/http/internal';
import { AbortScope, findForeignOwner, replaceFile, userDirectory, type Environment } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { createReadStream, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';

export interface DownloadOptions {
  /** The environment that names the proxies, the mirror and the cache. */
  readonly environment: Environment;
  readonly signal?: AbortSignal | undefined;
}

const MAX_REDIRECTS = 10;
const SILENCE_MS = 30_000;
const PARTIAL = /\.[\da-f-]{36}$/;
const ABANDONED_MS = 10 * 60_000;

/** Returns the cache directory for downloads of one kind. The directory may not exist yet. */
export function downloadCache(kind: string, environment: Environment): string {
  const directory = userDirectory('XDG_CACHE_HOME', environment);
  // Windows sets no HOME. After `sudo -E`, the user's files must not choose what root installs.
  const isUsable = directory !== undefined && findForeignOwner(directory) === undefined;
  return join(isUsable ? directory : join(userInfo().homedir, '.cache', 'steppe'), kind);
}

export async function storeInCache(path: string, content: string | Uint8Array): Promise<void> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  removePartialFiles(dirname(path));
  await replaceFile(path, content, { flush: 'file', temporary: `${path}.${randomUUID()}` });
}

/** Removes the temporary files that commands have left behind when they were killed during a write. */
function removePartialFiles(directory: string): void {
  for (const name of readdirSync(directory).filter((each) => PARTIAL.test(each))) {
    const { mtimeMs = Infinity } = statSync(join(directory, name), { throwIfNoEntry: false }) ?? {};
    if (Date.now() - mtimeMs > ABANDONED_MS) rmSync(join(directory, name), { force: true });
  }
}

/**
 * Reads a `file:`, `http:` or `https:` URL. There is only an idle timeout, because a slow connection is not an error.
 */
export async function* download(
  url: URL,
  { environment, signal }: DownloadOptions,
  onShare?: (share: number) => void,
): AsyncGenerator<Uint8Array> {
  if (url.protocol === 'file:') {
    yield* createReadStream(url, { signal });
    return;
  }
  const reason = (): Error => new Error(`no data has arrived for ${SILENCE_MS / 1_000} seconds`);
  const silence = { clock: new SystemClock(), timeoutMs: SILENCE_MS, reason };
  const scope = new AbortScope({ ...silence, signals: [signal] });
  try {
    const response = await followRedirects(url, environment, scope.signal);
    const size = Number(response.headers['content-length'] ?? Number.POSITIVE_INFINITY);
    let received = 0;
    for await (const chunk of response as AsyncIterable<Uint8Array>) {
      received += chunk.length;
      onShare?.(received / size);
      scope.setDeadline(silence);
      yield chunk;
    }
  } finally {
    scope.release();
  }
}

async function followRedirects(first: URL, environment: Environment, signal: AbortSignal): Promise<IncomingMessage> {
  let url = first;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    const isSecure = url.protocol === 'https:';
    const proxy = chooseProxy(url, environment, PROXY_SCHEMES);
    const agent = proxy === undefined ? false : await createProxyAgent(proxy, { isSecure });
    const response = await openHttpRequest({ url, agent, signal, headers: { 'user-agent': 'steppe' } });
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    response.destroy();
    if (statusCode >= 400 || headers.location === undefined) throw new Error(`the answer has status ${statusCode}`);
    url = new URL(headers.location, url);
    if (isSecure && url.protocol !== 'https:') throw new Error('it redirects to an address without TLS');
  }
  throw new Error(`it redirects more than ${MAX_REDIRECTS} times`);
}
