import type { Clock } from '@steppe/runtime';

/** The outer address of each server, by its inner address. */
export type OuterServers = Readonly<Record<string, string>>;

interface Route {
  readonly outer: string;
  /** The address that has answered, or `undefined` if neither has. */
  readonly address: Promise<string | undefined>;
  /** When the server was last probed, on the monotonic clock. */
  readonly probedAtMs: number;
}

const PROBE_INTERVAL_MS = 60_000;

/** Chooses which of a server's two addresses this node uses. It prefers the inner address if that answers. */
export class ServerRoutes {
  readonly #clock: Clock;
  /** The routes by inner address. */
  #routes = new Map<string, Route>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /**
   * Probes a server when it is new, and again only while the node is connected through an outer address.
   * `working` is the address that has answered last.
   * @returns one address for each server
   */
  choose(
    { servers, outerServers, working }: { servers: readonly string[]; outerServers: OuterServers; working: string },
    answers: (address: string) => Promise<boolean>,
  ): Promise<readonly string[]> {
    const [before, nowMs] = [this.#routes, this.#clock.monotonic()];
    const isOutside = Object.values(outerServers).includes(working);
    this.#routes = new Map();
    const find = async (inner: string, outer: string, earlier?: Route): Promise<string | undefined> => {
      if (inner === working || (await answers(inner))) return inner;
      return outer === working || (await answers(outer)) ? outer : earlier?.address;
    };
    const chosen = servers.map(async (inner) => {
      const outer = outerServers[inner];
      if (outer === undefined) return inner;
      const known = this.#routes.get(inner) ?? before.get(inner);
      const earlier = known?.outer === outer ? known : undefined;
      const isCurrent = earlier !== undefined && (!isOutside || nowMs < earlier.probedAtMs + PROBE_INTERVAL_MS);
      const route = isCurrent ? earlier : { outer, address: find(inner, outer, earlier), probedAtMs: nowMs };
      this.#routes.set(inner, route);
      return (await route.address) ?? (isOutside ? outer : inner);
    });
    return Promise.all(chosen);
  }
}
