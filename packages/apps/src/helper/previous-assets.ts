import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { Server, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { join, posix } from 'node:path';
import { listPublicFiles, pathOf } from './public-files.js';
import { IMMUTABLE, sendFile } from './send-file.js';

interface Asset {
  /** The end of its URL. The start depends on the settings of the app. */
  readonly suffix: string;
  readonly file: string;
}

/**
 * Answers requests for hashed files that only earlier releases have, before the app sees them. Copying the files would not do,
 * because some servers know only those of their own build.
 * @param assets - their directory, relative to the root of each release
 */
export function servePreviousAssets(local: string, assets: string): void {
  const byName = new Map<string, readonly Asset[]>();
  for (const release of readdirSync(join(local, 'previous'))) {
    const directory = join(realpathSync(local), 'previous', release, assets);
    for (const [name, file] of listPublicFiles(directory, [directory])) {
      if (existsSync(join(local, 'app', assets, name))) continue;
      const key = posix.basename(name);
      byName.set(key, [...(byName.get(key) ?? []), { suffix: `/${posix.basename(assets)}${name}`, file }]);
    }
  }
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the server on
  Server.prototype.emit = new Proxy(Server.prototype.emit, {
    apply: (emit, server: Server, args: [string, IncomingMessage, ServerResponse]): unknown => {
      const [event, request, response] = args;
      const path = event === 'request' && /^(?:GET|HEAD)$/.test(request.method ?? '') ? pathOf(request) : '';
      const asset = byName.get(posix.basename(path))?.find(({ suffix }) => path.endsWith(suffix));
      const isSent = asset !== undefined && sendFile(response, asset.file, headersOf(asset));
      return isSent || Reflect.apply(emit, server, args);
    },
  });
}

/** Another token may have made that release, so none of its pages acts in the name of the site. A worker would obey the policy too. */
const headersOf = ({ file }: Asset): OutgoingHttpHeaders => ({
  'Cache-Control': IMMUTABLE,
  ...(!/\.m?js$/.test(file) && { 'Content-Security-Policy': 'sandbox' }),
});
