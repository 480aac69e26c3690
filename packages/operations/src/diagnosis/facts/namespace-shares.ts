// Limits what the lists of one namespace can cost a reader of all namespaces.

/** The JSON of a namespace in one list, in characters. That is enough for about 3,000 ordinary jobs. */
const SHARE = 2 * 1_024 * 1_024;

/** Collects the pages of a list that is sorted by namespace, and keeps of each namespace only its share. */
export class NamespaceShares<Item extends { readonly Namespace: string }> {
  readonly items: Item[] = [];
  /** The namespaces of which items were left out. */
  readonly exceeded: Set<string> = new Set();
  readonly #sizes = new Map<string, number>();

  /** Adds a page, and returns the token of the next one that is worth reading. */
  add(page: readonly Item[], nextToken: string): string {
    for (const item of page) {
      const size = (this.#sizes.get(item.Namespace) ?? 0) + JSON.stringify(item).length;
      this.#sizes.set(item.Namespace, size);
      if (size <= SHARE) this.items.push(item);
      else this.exceeded.add(item.Namespace);
    }
    // A token begins with its namespace and a slash, which the digit 0 follows.
    const [namespace = ''] = nextToken.split('/', 1);
    return this.exceeded.has(namespace) ? `${namespace}0` : nextToken;
  }
}
