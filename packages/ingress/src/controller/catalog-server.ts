import type { Server, ServerResponse } from 'node:http';
import { ENABLE_TAG } from '../tags/app-tags.js';
import { indexEntryOf, type Entry } from './catalog-entries.js';
import { serveOnSocket } from './socket-server.js';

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
  /** The first and the last index of the route tables that have led to the current instances. */
  #indexes = { first: 0, last: 0 };

  /** The index of the route table that was published last. */
  get index(): number {
    return this.#indexes.last;
  }

  /** The newest index that has the same instances as the catalog with this one. */
  newestLike(index: number): number {
    return index === this.#indexes.first ? this.#indexes.last : index;
  }

  /** Replaces the instances. If they have changed, an event makes Traefik read them again. */
  publish(entries: readonly Entry[], index: number): void {
    const instances = entries.map((entry, at) => JSON.stringify({ ID: `${at}`, ...entry })).join();
    const isSame = instances === this.#instances;
    // Traefik keeps the earlier index then, because a new one would cost it a whole reload.
    this.#indexes = { first: isSame ? this.#indexes.first : index, last: index };
    if (isSame) return;
    this.#instances = instances;
    for (const stream of this.#streams) stream.write(EVENT);
  }

  async listen(path: string): Promise<void> {
    this.#server = await serveOnSocket(path, ({ url = '' }, response) => {
      response.writeHead(200, HEADERS);
      if (url.startsWith('/v1/event/')) this.#subscribe(response);
      else response.end(url.startsWith('/v1/services') ? SERVICES : this.#encodeInstances());
    });
  }

  close(): void {
    this.#server?.close().closeAllConnections();
  }

  #encodeInstances(): string {
    const marker = JSON.stringify({ ID: 'index', ...indexEntryOf(this.#indexes.first) });
    return `[${marker}${this.#instances && ','}${this.#instances}]`;
  }

  #subscribe(response: ServerResponse): void {
    this.#streams.add(response);
    response.once('close', () => this.#streams.delete(response)).flushHeaders();
  }
}
