import type { QuotaItem } from './items.js';
import type { QuotaUsage } from './usage.js';

/** Adds up the items of one job. A route or a host that several of them have counts once. */
export class UsageCounter {
  readonly #routes = new Set<string>();
  readonly #hosts = new Set<string>();
  #bytes = 0;

  constructor(items: readonly QuotaItem[] = []) {
    for (const item of items) this.#add(item);
  }

  get usage(): QuotaUsage {
    return { routes: this.#routes.size, bytes: this.#bytes, domains: this.#hosts.size };
  }

  /** Adds an item unless the usage would then exceed the limit, and returns whether it did. */
  tryAdd(item: QuotaItem, limit: QuotaUsage): boolean {
    const fits =
      this.#bytes + item.bytes <= limit.bytes &&
      hasRoom(this.#routes, item.routes, limit.routes) &&
      hasRoom(this.#hosts, item.hosts, limit.domains);
    if (fits) this.#add(item);
    return fits;
  }

  #add({ routes, hosts, bytes }: QuotaItem): void {
    for (const route of routes) this.#routes.add(route);
    for (const host of hosts) this.#hosts.add(host);
    this.#bytes += bytes;
  }
}

/** Names that are counted already always fit, even if the limit is exceeded. */
function hasRoom(counted: ReadonlySet<string>, names: readonly string[], limit: number): boolean {
  const added = names.filter((name) => !counted.has(name)).length;
  return added === 0 || counted.size + added <= limit;
}
