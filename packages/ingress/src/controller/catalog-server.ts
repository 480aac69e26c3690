import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { ENABLE } from '../tags/app-tags.js';
import type { Entry } from './catalog.js';

/** Traefik takes the name of a service from each instance, so one read gives it all, at one moment. */
const SERVICES = JSON.stringify([{ Services: [{ ServiceName: 'all', Tags: [ENABLE] }] }]);
const EVENT = `${JSON.stringify({ Index: 1, Events: [{ Topic: 'Service' }] })}\n`;
const HEADERS = { 'X-Nomad-Index': '1', 'X-Nomad-LastContact': '0' };

/** Answers the three requests of Traefik's Nomad provider. */
export class CatalogServer {
  readonly #streams = new Set<ServerResponse>();
  #instances = '';
  #server: Server | undefined;

  publish(entries: readonly Entry[]): void {
    const instances = JSON.stringify(entries.map((entry, at) => ({ ID: `${at}`, ...entry })));
    if (instances === this.#instances) return;
    this.#instances = instances;
    for (const stream of this.#streams) stream.write(EVENT);
  }

  async listen(path: string): Promise<void> {
    const server = createServer(({ url = '' }, response) => {
      response.writeHead(200, HEADERS);
      if (!url.startsWith('/v1/event/'))
        return void response.end(url.startsWith('/v1/services') ? SERVICES : this.#instances);
      this.#streams.add(response);
      response.once('close', () => this.#streams.delete(response)).flushHeaders();
    });
    this.#server = server;
    rmSync(path, { force: true });
    await once(server.listen(path), 'listening');
  }

  close(): void {
    this.#server?.close().closeAllConnections();
  }
}
