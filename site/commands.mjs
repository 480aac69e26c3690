// What `scripts/site.mjs` needs of the packages that only this directory has.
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
  process.stdout.write(`The manual is at ${server.resolvedUrls.local[0]}\n`);
}
