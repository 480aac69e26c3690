import type { AllocatedPort, Allocation, Node } from '@steppe/domain';
import { allPortsOf } from '@steppe/domain/internal';

/** Address of ports that were assigned while the node had none. */
const ANY = '';

/** Ports in use on the addresses of one node. */
export class PortSet {
  /** Reserved on every address. */
  readonly #reserved: ReadonlySet<number>;
  readonly #withheld: readonly number[];
  /** Ports by address, each with whether an allocation needs it exclusively. */
  readonly #used = new Map<string, Map<number, boolean>>();

  /** Starts with the node's reserved ports. @param withheld - further ones, which cannot even be shared */
  constructor({ reserved, resources }: Node, withheld: readonly number[] = []) {
    this.#withheld = withheld;
    this.#reserved = new Set([...parsePorts(reserved.ports), ...withheld]);
    for (const { addresses } of resources.interfaces ?? []) {
      for (const { address, reservedPorts } of addresses) {
        for (const port of parsePorts(reservedPorts)) this.#on(address).set(port, true);
      }
    }
  }

  isFree(port: number, address: string): boolean {
    return !this.#reserved.has(port) && [address, ANY].every((each) => this.#used.get(each)?.has(port) !== true);
  }

  canShare(port: number): boolean {
    return !this.#withheld.includes(port);
  }

  /** @returns whether no other allocation needs the port exclusively */
  take({ value, hostIp, ignoreCollision = false }: Omit<AllocatedPort, 'label' | 'to'>): boolean {
    const used = this.#on(hostIp);
    const isOwned = this.#reserved.has(value) || used.get(value) === true || this.#used.get(ANY)?.get(value) === true;
    if (ignoreCollision) {
      if (!isOwned) used.set(value, false);
      return true;
    }
    used.set(value, true);
    return !isOwned;
  }

  /** Reserves the ports of an allocation. @returns the first collision */
  reserveFor({ allocatedResources }: Allocation): number | undefined {
    if (allocatedResources === undefined) return undefined;
    let collision: number | undefined;
    for (const port of allPortsOf(allocatedResources)) if (!this.take(port)) collision ??= port.value;
    return collision;
  }

  #on(address: string): Map<number, boolean> {
    let used = this.#used.get(address);
    if (used === undefined) this.#used.set(address, (used = new Map()));
    return used;
  }
}

/** Parses a list such as `22,80,8500-8600`; invalid parts are skipped. */
function* parsePorts(text: string): Iterable<number> {
  if (text === '') return;
  for (const part of text.split(',')) {
    const [, from, to = from] = /^\s*(\d{1,5})(?:-(\d{1,5}))?\s*$/.exec(part) ?? [];
    if (from === undefined) continue;
    for (let port = Number(from); port <= Math.min(Number(to), 65_535); port += 1) yield port;
  }
}
