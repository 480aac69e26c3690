import { existsSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { extname, join } from 'node:path';
import { parseArgs } from 'node:util';
import sirv from 'sirv';
import { pathOf, YEAR_SECONDS } from './previous-assets.js';

/** Serves a directory on `PORT`. @param args - `--assets` with the path of the hashed files, and `--all-pages` */
export function serveSite(directory: string, args: readonly string[]): void {
  const options = { assets: { type: 'string' }, 'all-pages': { type: 'boolean' } } as const;
  const { assets, 'all-pages': hasAllPages = false } = parseArgs({ args: [...args], options }).values;
  const has = (name: string): boolean => existsSync(join(directory, name));
  const notFound = has('404.html') ? readFileSync(join(directory, '404.html')) : undefined;
  // By a common convention, a site with a page for errors is no single-page app, unless it also has 200.html.
  const fallback = has('200.html') ? '/200.html' : hasAllPages || notFound !== undefined ? undefined : '/index.html';
  const isAsset = (path: string): boolean => assets !== undefined && path.startsWith(`/${assets}/`);
  const send = sirv(directory, {
    etag: true,
    gzip: true,
    brotli: true,
    setHeaders: (response, path) => {
      // Builds copy the files of `public` under their own names.
      const isHashed = isAsset(path) && !existsSync(join('public', path));
      response.setHeader('Cache-Control', isHashed ? `public, max-age=${YEAR_SECONDS}, immutable` : 'no-cache');
    },
  });
  const answerMissing = (request: IncomingMessage, response: ServerResponse): void => {
    const path = pathOf(request);
    const isPage = !isAsset(path) && (extname(path) === '' || request.headers.accept?.includes('text/html') === true);
    if (isPage && fallback !== undefined) return send(Object.assign(request, { url: fallback }), response);
    const type = notFound === undefined ? 'text/plain' : 'text/html; charset=utf-8';
    response.writeHead(404, { 'Cache-Control': 'no-cache', 'Content-Type': type }).end(notFound ?? 'Not found');
  };
  const server = createServer((request, response) => {
    if (request.method === 'GET' || request.method === 'HEAD')
      send(request, response, () => answerMissing(request, response));
    else response.writeHead(405, { Allow: 'GET, HEAD' }).end();
  });
  server.listen(Number(process.env['PORT']));
  process.once('SIGTERM', () => server.close());
}
