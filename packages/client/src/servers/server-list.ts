import type { Random } from '@steppe/runtime';

/**
 * The servers that a client knows, without duplicates, as `host:port`. The client always calls the first one.
 * Each client prefers the servers in a random order of its own, which spreads clients evenly.
 */
export class ServerList {
  readonly #random: Random;
  readonly #listeners = new Set<() => void>();
  #servers: readonly string[] = [];
  /** The order without failures. */
  #preferred: readonly string[] = [];

  constructor({ random }: { readonly random: Random }) {
    this.#random = random;
  }

  /** The server to call; `undefined` if none is known. */
  get first(): string | undefined {
    return this.#servers[0];
  }

  get size(): number {
    return this.#servers.length;
  }

  /** A snapshot in calling order. */
  all(): readonly string[] {
    return this.#servers;
  }

  /** Calls `listener` when another server becomes the first. @returns a function that unsubscribes it */
  onDidSwitch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Replaces the list. If it contains the same servers in any order, nothing changes, so that the client keeps its
   * current server. New servers get a random rank, so that they attract their share of the clients and no others move.
   * @param working - stays first, until `rebalance` finds that a preferred one answers
   * @returns whether the list changed
   */
  replace(servers: readonly string[], working?: string): boolean {
    const unique = [...new Set(servers)];
    if (this.#holdsExactly(unique)) return false;
    const order = this.#preferred.filter((server) => unique.includes(server));
    for (const server of unique) {
      if (order.includes(server)) continue;
      const rank = order.length === 0 ? 0 : Math.floor(this.#random.next() * (order.length + 1));
      order.splice(rank, 0, server);
    }
    this.#preferred = order;
    this.#reorder([...order.filter((server) => server === working), ...order.filter((server) => server !== working)]);
    return true;
  }

  /** Adds servers, and calls them before the others. */
  prepend(servers: readonly string[]): void {
    this.#preferred = [...new Set([...servers, ...this.#preferred])];
    this.#reorder([...new Set([...servers, ...this.#servers])]);
  }

  /** Called when a server failed: if it is the first of several, it moves to the end. */
  failed(server: string): void {
    const [first, ...others] = this.#servers;
    if (first === undefined || first !== server || others.length === 0) return;
    this.#reorder([...others, first]);
  }

  /**
   * Returns to the most preferred server that answers, asking only those that rank above the current one. The list
   * stays unchanged if none answers or if it was replaced in the meantime.
   */
  async rebalance(answers: (server: string) => Promise<boolean>): Promise<void> {
    const candidates = this.#preferred;
    for (const [asked, server] of candidates.entries()) {
      if (server === this.first) return;
      if (!(await answers(server))) continue;
      if (candidates === this.#preferred) this.#reorder([...candidates.slice(asked), ...candidates.slice(0, asked)]);
      return;
    }
  }

  #holdsExactly(unique: readonly string[]): boolean {
    const known = new Set(this.#servers);
    return unique.length === known.size && unique.every((server) => known.has(server));
  }

  #reorder(servers: readonly string[]): void {
    const { first } = this;
    this.#servers = servers;
    if (this.first !== first) for (const listener of this.#listeners) listener();
  }
}
