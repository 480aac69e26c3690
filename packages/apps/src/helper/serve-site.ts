import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { extname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { listPublicFiles, pathOf } from './public-files.js';
import { sendFile } from './send-file.js';

const IMMUTABLE = 'public, max-age=31536000, immutable';
const OPTIONS = {
  assets: { type: 'string' },
  'all-pages': { type: 'boolean' },
} as const;

/**
 * Serves a directory on `PORT`.
 * @param args - the options `--assets`, with the path of the hashed files, and `--all-pages`
 * @param volumes - the mounts into which links may lead
 */
export function serveSite(directory: string, args: readonly string[], volumes: readonly string[]): void {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const { assets, 'all-pages': hasAllPages = false } = values;
  const files = listPublicFiles(directory, [realpathSync(directory), ...volumes]);
  const has = (name: string): boolean => files.has(`/${name}`);
  const notFound = has('404.html') ? readFileSync(join(directory, '404.html')) : undefined;
  // By a common convention, a site with a page for errors is no single-page app, unless it also has 200.html.
  const fallback = has('200.html') ? '/200.html' : hasAllPages || notFound !== undefined ? undefined : '/index.html';
  const isAsset = (path: string): boolean => assets !== undefined && path.startsWith(`/${assets}/`);
  const send = (response: ServerResponse, path: string): boolean =>
    candidatesOf(path, response.req).some(({ name, isEncoded }) => {
      const file = files.get(name);
      if (file === undefined) return false;
      // Files from `public` are not immutable, because builds copy them without a hash in their names.
      const isHashed = isAsset(path) && !existsSync(join('public', path));
      const caching = { 'Cache-Control': isHashed ? IMMUTABLE : 'no-cache', Vary: 'Accept-Encoding' };
      return sendFile(response, file, caching, isEncoded);
    });
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    const path = pathOf(request);
    // Some generators leave escapes such as %23 in the names of files.
    if (send(response, pathOf(request, decodeURI)) || send(response, path)) return;
    const isPage = !isAsset(path) && (extname(path) === '' || request.headers.accept?.includes('text/html') === true);
    if (isPage && fallback !== undefined && send(response, fallback)) return;
    const type = notFound === undefined ? 'text/plain' : 'text/html; charset=utf-8';
    response.writeHead(404, { 'Cache-Control': 'no-cache', 'Content-Type': type }).end(notFound ?? 'Not found');
  };
  const server = createServer((request, response) => {
    if (request.method === 'GET' || request.method === 'HEAD') answer(request, response);
    else response.writeHead(405, { Allow: 'GET, HEAD' }).end();
  });
  server.listen(Number(process.env['PORT']));
  process.once('SIGTERM', () => server.close());
}

/** Lists the files that can answer for a path, with the best first. A build may have precompressed them. */
function candidatesOf(path: string, { headers }: IncomingMessage): readonly { name: string; isEncoded: boolean }[] {
  const accepted = (headers['accept-encoding'] ?? '').toLowerCase().replaceAll(' ', '').split(',');
  const compressed = (encoding: string, ending: string): readonly string[] =>
    accepted.some((each) => each.split(';')[0] === encoding && Number(each.split(';q=')[1]) !== 0)
      ? [`.html${ending}`, `.htm${ending}`, ending]
      : [];
  const base = path.endsWith('/') ? path.slice(0, -1) : path;
  const endings = [...compressed('br', '.br'), ...compressed('gzip', '.gz'), '', '.html', '.htm'];
  return endings.flatMap((ending) =>
    [`${base}${ending}`, `${base}/index${ending}`].map((name) => ({ name, isEncoded: /\.(?:br|gz)$/.test(ending) })),
  );
}
