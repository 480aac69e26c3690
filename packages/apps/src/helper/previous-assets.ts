import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { Agent, get, Server, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { join, posix } from 'node:path';
import { listPublicFiles, pathOf } from './public-files.js';
import { sendFile } from './send-file.js';

interface Asset {
  /** The end of its URL. The start depends on the settings of the app. */
  readonly suffix: string;
  readonly file: string;
  /** The same for a file of the present release that the app should treat alike. */
  readonly peer: string;
}

/** Marks a request of the helper itself. Its value is a secret, followed by the address of the visitor. */
const PROBE = 'x-steppe-probe';
/** These headers of a visitor would change the status of a probe, or announce a body. */
const NOT_PASSED = /^(?:if-|range$|content-length$|transfer-encoding$|expect$|upgrade$)/;
const PROBES = new Agent({ maxSockets: 8 });

/**
 * Answers requests for hashed files that only earlier releases have, if the app would. Copying the files would not do,
 * because some servers know only those of their own build.
 * @param assets - their directory, relative to the root of each release
 */
export function servePreviousAssets(local: string, assets: string): void {
  const byName = listPrevious(realpathSync(local), assets);
  // Any worker of a cluster may get the probe of another, so they inherit the secret.
  const secret = (process.env['STEPPE_APP_PROBE'] ??= randomUUID());
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the server on
  Server.prototype.emit = new Proxy(Server.prototype.emit, {
    apply: (emit, server: Server, args: [string, IncomingMessage, ServerResponse]): unknown => {
      const [event, request, response] = args;
      const passOn = (): unknown => Reflect.apply(emit, server, args);
      if (event !== 'request' || !/^(?:GET|HEAD)$/.test(request.method ?? '')) return passOn();
      const [given, value] = String(request.headers[PROBE]).split(' ');
      if (given === secret) {
        Object.defineProperty(request.socket, 'remoteAddress', { value, configurable: true });
        return passOn();
      }
      const path = pathOf(request);
      const asset = byName.get(posix.basename(path))?.find(({ suffix }) => path.endsWith(suffix));
      if (asset === undefined || request.socket.localPort === undefined) return passOn();
      void mayServe(request, asset, secret)
        .catch(() => false)
        .then((isAllowed) => (isAllowed && sendFile(response, asset.file, headersOf(asset))) || passOn());
      return true;
    },
  });
}

/** The files that only earlier releases have, by their base names. */
function listPrevious(local: string, assets: string): ReadonlyMap<string, readonly Asset[]> {
  const list = (...release: readonly string[]): readonly (readonly [string, string])[] => {
    const directory = join(local, ...release, assets);
    return [...listPublicFiles(directory, [directory])];
  };
  const suffixOf = (name: string): string => `/${posix.basename(assets)}${name}`;
  const present = list('app').flatMap(([name]) => (/\.html?$/.test(name) ? [] : name));
  const peers = new Map(present.map((name) => [posix.extname(name), name]));
  const byName = new Map<string, readonly Asset[]>();
  for (const [name, file] of readdirSync(join(local, 'previous')).flatMap((release) => list('previous', release))) {
    const peer = peers.get(posix.extname(name)) ?? peers.get('.js') ?? present[0];
    if (peer === undefined || existsSync(join(local, 'app', assets, name))) continue;
    const key = posix.basename(name);
    byName.set(key, [...(byName.get(key) ?? []), { suffix: suffixOf(name), file, peer: suffixOf(peer) }]);
  }
  return byName;
}

/**
 * Asks the app in the name of the visitor: it must lack the file, and serve a present one from the same place. The first answer alone
 * would not do, because a page can be a login as well as the fallback of a single-page app, and a 404 can come from a path that no login guards.
 */
async function mayServe(request: IncomingMessage, { suffix, peer }: Asset, secret: string): Promise<boolean> {
  const { localAddress: host, localPort: port, remoteAddress } = request.socket;
  const passed = Object.entries(request.headers).filter(([name]) => !NOT_PASSED.test(name));
  const headers = { ...Object.fromEntries(passed), connection: 'close', [PROBE]: `${secret} ${remoteAddress}` };
  const left = new AbortController();
  request.once('close', () => left.abort());
  const ask = async (end: string): Promise<'file' | 'none' | 'other'> => {
    const names = `${pathOf(request).slice(0, -suffix.length)}${end}`.split('/');
    const path = `${names.map(encodeURIComponent).join('/')}${/\?.*/.exec(request.url ?? '')?.[0] ?? ''}`;
    const probe = get({ host, port, path, headers, agent: PROBES, signal: left.signal }).on('error', () => undefined);
    const [reply] = (await once(probe, 'response')) as [IncomingMessage];
    reply.destroy();
    if (reply.statusCode === 200) return /^text\/html/i.test(reply.headers['content-type'] ?? '') ? 'none' : 'file';
    return reply.statusCode === 404 ? 'none' : 'other';
  };
  return (await ask(suffix)) === 'none' && (await ask(peer)) === 'file';
}

/**
 * A shared cache would pass the file on without the login. Another token may have made that release, so none of its pages acts in the name
 * of the site. A worker would obey that policy too.
 */
const headersOf = ({ file }: Asset): OutgoingHttpHeaders => ({
  'Cache-Control': 'private, max-age=31536000, immutable',
  ...(!/\.m?js$/.test(file) && { 'Content-Security-Policy': 'sandbox' }),
});
