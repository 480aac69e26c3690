import type { MemberReport, Peer } from './bootstrap.js';
import type { KnownServer } from './known-server.js';
import type { SeenServer } from './member-state-file.js';

/** Far more than a region has voters. */
const MAX_SEEN = 32;

/** `host:port` of supervisors by server id. */
export type SupervisorAddresses = Readonly<Record<string, string>>;

export interface PeersDeps {
  /** The other servers of the region that gossip knows. */
  readonly servers: () => readonly KnownServer[];
  /** Requests the report of another server. */
  readonly report: (serverId: string) => Promise<MemberReport>;
}

/**
 * The other servers of the region. Those that gossip has not discovered yet are tried at their last known address, so
 * that all servers can restart at once.
 */
export class Peers {
  readonly #deps: PeersDeps;

  constructor(deps: PeersDeps) {
    this.#deps = deps;
  }

  /** Ids of the servers that are alive and run a member. */
  get withMember(): readonly string[] {
    const alive = this.#deps
      .servers()
      .filter(({ status, supervisorAddress }) => status === 'alive' && supervisorAddress !== undefined);
    return alive.map(({ id }) => id);
  }

  /**
   * Addresses of the supervisors. Includes failed servers, whose members may still be running or even be the leader.
   * @param remembered - the last known addresses
   */
  addresses(remembered: SupervisorAddresses): SupervisorAddresses {
    const servers = this.#all(remembered).filter(({ status }) => status !== 'left');
    return Object.fromEntries(
      servers.flatMap(({ id, supervisorAddress }) =>
        supervisorAddress === undefined ? [] : [[id, supervisorAddress]],
      ),
    );
  }

  /** The servers that are alive, followed by those that were. */
  seen(remembered: readonly SeenServer[]): readonly SeenServer[] {
    const known = this.#deps
      .servers()
      .filter(({ status }) => status === 'alive')
      .map(({ id, name, address = '' }) => ({ id, name, address }))
      .toSorted((a, b) => a.id.localeCompare(b.id));
    return [...known, ...remembered.filter(({ id }) => !known.some((server) => server.id === id))].slice(0, MAX_SEEN);
  }

  /** Requests a report from every server that may be alive. */
  ask(remembered: SupervisorAddresses): Promise<readonly Peer[]> {
    const alive = this.#all(remembered).filter(({ status }) => status === 'alive');
    return Promise.all(
      alive.map(async ({ id, name, supervisorAddress }): Promise<Peer> => {
        const runsMember = supervisorAddress !== undefined;
        const report = runsMember ? await this.#deps.report(id).catch(() => undefined) : undefined;
        return { id, name, runsMember, report };
      }),
    );
  }

  #all(remembered: SupervisorAddresses): readonly KnownServer[] {
    const known = this.#deps.servers();
    const others = Object.entries(remembered).filter(([id]) => !known.some((server) => server.id === id));
    return [
      ...known,
      ...others.map(([id, supervisorAddress]) => ({ id, name: id, status: 'alive' as const, supervisorAddress })),
    ];
  }
}
