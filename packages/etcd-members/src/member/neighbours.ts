import type { MemberReport, Neighbour } from './founding.js';
import type { KnownServer } from './known-server.js';

/** `host:port` of supervisors by server id. */
export type KeeperAddresses = Readonly<Record<string, string>>;

export interface NeighboursDeps {
  /** The other servers of the region that gossip knows. */
  readonly servers: () => readonly KnownServer[];
  /** Requests the report of another server. */
  readonly report: (serverId: string) => Promise<MemberReport>;
}

/**
 * The other servers of the region. Those that gossip has not discovered yet are tried at their last known address, so
 * that all servers can restart at once.
 */
export class Neighbours {
  readonly #deps: NeighboursDeps;

  constructor(deps: NeighboursDeps) {
    this.#deps = deps;
  }

  /** Ids of the servers that are alive and run a member. */
  get withMember(): readonly string[] {
    const alive = this.#deps
      .servers()
      .filter(({ status, keeperAddress }) => status === 'alive' && keeperAddress !== undefined);
    return alive.map(({ id }) => id);
  }

  /**
   * Addresses of the supervisors. Includes failed servers, whose members may still be running or even be the leader.
   * @param remembered - the last known addresses
   */
  addresses(remembered: KeeperAddresses): KeeperAddresses {
    const servers = this.#all(remembered).filter(({ status }) => status !== 'left');
    return Object.fromEntries(
      servers.flatMap(({ id, keeperAddress }) => (keeperAddress === undefined ? [] : [[id, keeperAddress]])),
    );
  }

  /** Requests a report from every server that may be alive. */
  ask(remembered: KeeperAddresses): Promise<readonly Neighbour[]> {
    const alive = this.#all(remembered).filter(({ status }) => status === 'alive');
    return Promise.all(
      alive.map(async ({ id, name, keeperAddress }): Promise<Neighbour> => {
        const hasKeeper = keeperAddress !== undefined;
        const report = hasKeeper ? await this.#deps.report(id).catch(() => undefined) : undefined;
        return { id, name, hasKeeper, report };
      }),
    );
  }

  #all(remembered: KeeperAddresses): readonly KnownServer[] {
    const known = this.#deps.servers();
    const others = Object.entries(remembered).filter(([id]) => !known.some((server) => server.id === id));
    return [
      ...known,
      ...others.map(([id, keeperAddress]) => ({ id, name: id, status: 'alive' as const, keeperAddress })),
    ];
  }
}
