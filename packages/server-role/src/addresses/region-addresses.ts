import { parseServerMember, type Membership } from '@steppe/gossip';
import type { Commit, StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { nodeAddresses, serverAddresses } from './machine-addresses.js';

interface RegionAddressesDeps {
  readonly region: string;
  readonly state: Pick<StateStore, 'snapshot' | 'onDidCommit'>;
  readonly membership: Pick<Membership, 'members' | 'onDidChange'>;
}

/** The key for the addresses of the servers. No node can have this ID. */
const SERVERS = '/servers';

/**
 * The addresses of the region's machines. These are the nodes in the state, including those that are down, and the
 * servers that have not left. The list costs nothing until it is first used.
 */
export class RegionAddresses {
  readonly #deps: RegionAddressesDeps;
  readonly #byOwner = new Map<string, readonly string[]>();
  /** The number of machines that have each address. Machines behind one NAT share an address. */
  readonly #owners = new Map<string, number>();
  readonly #listeners = new Set<(changed: readonly string[]) => void>();
  #isFollowing = false;

  constructor(deps: RegionAddressesDeps) {
    this.#deps = deps;
  }

  /** Lists the addresses. Those of nodes are missing until the state has been loaded. */
  list(): readonly string[] {
    this.#follow();
    return [...this.#owners.keys()];
  }

  has(address: string): boolean {
    this.#follow();
    return this.#owners.has(address);
  }

  /** @param listener - gets the addresses that were added or removed, and must not throw */
  onDidChange(listener: (changed: readonly string[]) => void): () => void {
    this.#follow();
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #follow(): void {
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    this.#deps.state.onDidCommit((commit) => this.#readNodes(commit));
    this.#deps.membership.onDidChange(() => this.#readServers());
    this.#readNodes(undefined);
    this.#readServers();
  }

  #readNodes(commit: Commit | undefined): void {
    const snapshot = this.#deps.state.snapshot();
    if (commit !== undefined && snapshot.tableIndex(NODES) < commit.index) return;
    const ids =
      commit === undefined
        ? new Set([...this.#byOwner.keys(), ...snapshot.rows(NODES).map(({ id }) => id)])
        : commit.mutations.filter(({ table }) => table === NODES.name).map(({ key }) => key);
    for (const id of ids) {
      const node = snapshot.get(NODES, id);
      if (id !== SERVERS) this.#set(id, node === undefined ? [] : nodeAddresses(node));
    }
  }

  #readServers(): void {
    const { membership, region } = this.#deps;
    const servers = membership.members().filter((member) => parseServerMember(member)?.region === region);
    this.#set(SERVERS, servers.filter(({ status }) => status !== 'left').flatMap(serverAddresses));
  }

  #set(owner: string, addresses: readonly string[]): void {
    const added = addresses.filter((address) => this.#count(address, 1) === 1);
    const removed = (this.#byOwner.get(owner) ?? []).filter((address) => this.#count(address, -1) === 0);
    if (addresses.length === 0) this.#byOwner.delete(owner);
    else this.#byOwner.set(owner, addresses);
    if (added.length + removed.length > 0) for (const listener of this.#listeners) listener([...added, ...removed]);
  }

  #count(address: string, step: number): number {
    const count = (this.#owners.get(address) ?? 0) + step;
    if (count === 0) this.#owners.delete(address);
    else this.#owners.set(address, count);
    return count;
  }
}
