import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { Agent, get, Server, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { join, posix } from 'node:path';
import { listPublicFiles, pathOf } from './public-files.js';
import { sendFile } from './send-file.js';

interface Asset {
  /** The end of the file's URL. The start depends on the settings of the app. */
  readonly suffix: string;
  readonly file: string;
  /** The URL suffix of a similar file in the current release, which the app should protect in the same way. */
  readonly peer: string;
}

/** This header marks the helper's own requests. Its value is a secret, followed by the visitor's address. */
const PROBE_HEADER = 'x-steppe-probe';
/** These headers of a visitor are not copied to a probe, because they would change its status or announce a body. */
const OMITTED_HEADERS = /^(?:if-|range$|content-length$|transfer-encoding$|expect$|upgrade$)/;
const PROBE_AGENT = new Agent({ maxSockets: 8 });

/**
 * Serves the hashed files that only earlier releases have, if the app would let the visitor have them. Copying the
 * files into the release would not work, because some servers serve only the files of their own build.
 * @param assets - the directory of the hashed files, relative to the root of each release
 */
export function servePreviousAssets(local: string, assets: string): void {
  const byName = listPrevious(realpathSync(local), assets);
  // The secret is passed on in the environment, because any worker of a Node.js cluster may get another's probe.
  const secret = (process.env['STEPPE_APP_PROBE'] ??= randomUUID());
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the server on
  Server.prototype.emit = new Proxy(Server.prototype.emit, {
    apply: (emit, server: Server, args: [string, IncomingMessage, ServerResponse]): unknown => {
      const [event, request, response] = args;
      const passOn = (): unknown => Reflect.apply(emit, server, args);
      if (event !== 'request' || !/^(?:GET|HEAD)$/.test(request.method ?? '')) return passOn();
      const [given, value] = String(request.headers[PROBE_HEADER]).split(' ');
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

/** Lists the files that only earlier releases have, by their base names. */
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
 * Sends two probes with the visitor's headers. The app must lack the requested file, and must serve a current file from
 * the same directory. The first probe alone is not enough: an HTML answer can be a login page as well as the fallback
 * of a single-page app, and a 404 can come from a path that no login guards.
 */
async function mayServe(request: IncomingMessage, { suffix, peer }: Asset, secret: string): Promise<boolean> {
  const { localAddress: host, localPort: port, remoteAddress } = request.socket;
  const passed = Object.entries(request.headers).filter(([name]) => !OMITTED_HEADERS.test(name));
  const headers = { ...Object.fromEntries(passed), connection: 'close', [PROBE_HEADER]: `${secret} ${remoteAddress}` };
  const disconnected = new AbortController();
  request.once('close', () => disconnected.abort());
  const sendProbe = async (end: string): Promise<'file' | 'none' | 'other'> => {
    const names = `${pathOf(request).slice(0, -suffix.length)}${end}`.split('/');
    const path = `${names.map(encodeURIComponent).join('/')}${/\?.*/.exec(request.url ?? '')?.[0] ?? ''}`;
    const probe = get({ host, port, path, headers, agent: PROBE_AGENT, signal: disconnected.signal }).on(
      'error',
      () => undefined,
    );
    const [reply] = (await once(probe, 'response')) as [IncomingMessage];
    reply.destroy();
    if (reply.statusCode === 200) return /^text\/html/i.test(reply.headers['content-type'] ?? '') ? 'none' : 'file';
    return reply.statusCode === 404 ? 'none' : 'other';
  };
  return (await sendProbe(suffix)) === 'none' && (await sendProbe(peer)) === 'file';
}

/**
 * Returns the headers for a file of an earlier release. It is private, because a shared cache would serve it without
 * the login. It is sandboxed, because another token may have made that release. Scripts are exempt, because a web
 * worker would obey that policy too.
 */
const headersOf = ({ file }: Asset): OutgoingHttpHeaders => ({
  'Cache-Control': 'private, max-age=31536000, immutable',
  ...(!/\.m?js$/.test(file) && { 'Content-Security-Policy': 'sandbox' }),
});
