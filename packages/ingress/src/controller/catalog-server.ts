import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { ENABLE_TAG } from '../tags/app-tags.js';
import type { Entry } from './catalog-entries.js';

/**
 * The catalog lists a single service. Traefik takes the names from the instances, so one request gives it a consistent
 * view of everything.
 */
const SERVICES = JSON.stringify([{ Services: [{ ServiceName: 'all', Tags: [ENABLE_TAG] }] }]);
const EVENT = `${JSON.stringify({ Index: 1, Events: [{ Topic: 'Service' }] })}\n`;
const HEADERS = { 'X-Nomad-Index': '1', 'X-Nomad-LastContact': '0' };

/**
 * Imitates the part of Nomad's API that Traefik's provider uses: the list of services, the instances of a service, and
 * the stream of events.
 */
export class CatalogServer {
  readonly #streams = new Set<ServerResponse>();
  #instances = '';
  #server: Server | undefined;

  /** Replaces the instances. If they have changed, an event makes Traefik read them again. */
  publish(entries: readonly Entry[]): void {
    const instances = JSON.stringify(entries.map((entry, at) => ({ ID: `${at}`, ...entry })));
    if (instances === this.#instances) return;
    this.#instances = instances;
    for (const stream of this.#streams) stream.write(EVENT);
  }

  async listen(path: string): Promise<void> {
    const server = createServer(({ url = '' }, response) => {
      response.writeHead(200, HEADERS);
      if (url.startsWith('/v1/event/')) this.#subscribe(response);
      else response.end(url.startsWith('/v1/services') ? SERVICES : this.#instances);
    });
    this.#server = server;
    rmSync(path, { force: true });
    await once(server.listen(path), 'listening');
  }

  close(): void {
    this.#server?.close().closeAllConnections();
  }

  #subscribe(response: ServerResponse): void {
    this.#streams.add(response);
    response.once('close', () => this.#streams.delete(response)).flushHeaders();
  }
}
