import { MockServer } from '@steppe/testing';
import type { IncomingMessage } from 'node:http';
import { json as bodyAsJson } from 'node:stream/consumers';

interface Packument {
  readonly name: string;
  readonly versions: Record<string, unknown>;
  readonly 'dist-tags': Record<string, string>;
  readonly _attachments?: Record<string, { readonly data: string }>;
}

/** An npm registry in memory that accepts every package. */
export class LocalRegistry {
  readonly #packages = new Map<string, Packument>();
  readonly #tarballs = new Map<string, Buffer>();
  /** Names of the published packages, in their order. */
  readonly published: string[] = [];

  /** @returns its URL */
  async start(): Promise<string> {
    const server = await MockServer.start((request, response) => {
      void this.#answer(request).then((body) =>
        response.writeHead(body === undefined ? 404 : 200).end(body ?? '{"error":"Not found"}'),
      );
    });
    return server.url;
  }

  async #answer(request: IncomingMessage): Promise<string | Buffer | undefined> {
    const path = decodeURIComponent((request.url ?? '').slice(1).split('?', 1)[0] ?? '');
    if (request.method !== 'PUT') {
      const found = this.#packages.get(path);
      return found === undefined ? this.#tarballs.get(path) : JSON.stringify(found);
    }
    const { _attachments: files = {}, ...packument } = (await bodyAsJson(request)) as Packument;
    this.#packages.set(packument.name, packument);
    for (const [file, { data }] of Object.entries(files)) {
      this.#tarballs.set(`${packument.name}/-/${file}`, Buffer.from(data, 'base64'));
    }
    this.published.push(packument.name);
    return '{}';
  }
}
