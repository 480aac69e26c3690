import type { StatsSection } from '../stats/stats-section.js';

/** `client`: statistics of this client node. */
export class ClientStats implements StatsSection {
  readonly name = 'client';
  readonly #client: { stats(): Readonly<Record<string, string>> };

  constructor(client: { stats(): Readonly<Record<string, string>> }) {
    this.#client = client;
  }

  read(): Readonly<Record<string, string>> {
    return this.#client.stats();
  }
}
