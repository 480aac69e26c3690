// What `scripts/site.mjs` needs of the packages that only this directory has.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { preview } from 'vite';

export { build } from 'vitepress';

/**
 * Serves the built site to this machine only. VitePress's own server would listen on all addresses.
 * @param {string} root
 * @param {string} base
 * @param {number} port
 */
export async function serve(root, base, port) {
  const server = await preview({ root, base, appType: 'mpa', preview: { host: '127.0.0.1', port } });
  const notFound = readFileSync(join(root, 'dist/404.html'));
  // Vite's last handler would answer an unknown address with an empty page.
  server.middlewares.stack.splice(-1, 0, {
    route: '',
    handle: (_request, response) => response.writeHead(404, { 'Content-Type': 'text/html' }).end(notFound),
  });
  process.stdout.write(`The manual is at ${server.resolvedUrls.local[0]}\n`);
}
