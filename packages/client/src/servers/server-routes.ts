import type { Clock } from '@steppe/runtime';

/** The outer addresses of servers, by their inner ones. */
export type OuterServers = Readonly<Record<string, string>>;

interface Route {
  readonly outer: string;
  /** `undefined` if neither address has answered yet. */
  readonly address: Promise<string | undefined>;
  /** On the monotonic clock. */
  readonly askedMs: number;
}

const ASK_AGAIN_MS = 60_000;

/** Chooses for each server with two addresses the one that this node reaches. The inner one is preferred. */
export class ServerRoutes {
  readonly #clock: Clock;
  /** By inner address. */
  #routes = new Map<string, Route>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /**
   * Asks a server when it is new, and again only while the node works through an outer address.
   * @param working - the address that has answered last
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
      const isCurrent = earlier !== undefined && (!isOutside || nowMs < earlier.askedMs + ASK_AGAIN_MS);
      const route = isCurrent ? earlier : { outer, address: find(inner, outer, earlier), askedMs: nowMs };
      this.#routes.set(inner, route);
      return (await route.address) ?? (isOutside ? outer : inner);
    });
    return Promise.all(chosen);
  }
}
