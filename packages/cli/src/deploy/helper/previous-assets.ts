import { existsSync, readdirSync, statSync } from 'node:fs';
import { Server, type IncomingMessage, type ServerResponse } from 'node:http';
import { join, posix } from 'node:path';
import sirv from 'sirv';

export const YEAR_SECONDS = 31_536_000;

interface Asset {
  /** The end of its URL. The start depends on the settings of the app. */
  readonly suffix: string;
  readonly serve: (request: IncomingMessage, response: ServerResponse) => void;
}

/**
 * Answers requests for hashed files that only earlier releases have, before the app sees them. Copying the files would not do,
 * because some servers know only those of their own build.
 * @param assets - their directory, relative to the root of each release
 */
export function servePreviousAssets(local: string, assets: string): void {
  const byName = new Map<string, readonly Asset[]>();
  for (const release of readdirSync(join(local, 'previous'))) {
    const directory = join(local, 'previous', release, assets);
    if (!existsSync(directory)) continue;
    const send = sirv(directory, { etag: true, maxAge: YEAR_SECONDS, immutable: true, extensions: [] });
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
      if (existsSync(join(local, 'app', assets, name)) || !statSync(join(directory, name)).isFile()) continue;
      const serve: Asset['serve'] = (request, response) => {
        request.url = encodeURI(`/${name}`);
        send(request, response);
      };
      const key = posix.basename(name);
      byName.set(key, [...(byName.get(key) ?? []), { suffix: `/${posix.basename(assets)}/${name}`, serve }]);
    }
  }
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the server on
  Server.prototype.emit = new Proxy(Server.prototype.emit, {
    apply: (emit, server: Server, args: [string, IncomingMessage, ServerResponse]): unknown => {
      const [event, request, response] = args;
      const path = event === 'request' && /^(?:GET|HEAD)$/.test(request.method ?? '') ? pathOf(request) : '';
      const asset = byName.get(posix.basename(path))?.find(({ suffix }) => path.endsWith(suffix));
      if (asset === undefined) return Reflect.apply(emit, server, args);
      asset.serve(request, response);
      return true;
    },
  });
}

export function pathOf({ url = '' }: IncomingMessage): string {
  const [path = ''] = url.split('?', 1);
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
