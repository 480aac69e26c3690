import type { AddressChanges } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';

export interface AddressWatchDeps {
  /** A blocking query, which returns when the server's list differs from that version. */
  readonly read: (server: string, version: string, signal: AbortSignal) => Promise<AddressChanges>;
  /** Lists the servers, with the node's current one first. */
  readonly servers: () => readonly string[];
  /**
   * Receives the whole list, and the namespaces that the ingress serves. A new node gets no work until this resolves.
   */
  readonly onChange: (addresses: ReadonlySet<string>, served: readonly string[] | undefined) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY = { baseMs: 500, maxMs: 5_000 };

/** Follows the addresses of the region's machines. While no server answers, it reports nothing. */
export class AddressWatch {
  readonly #deps: AddressWatchDeps;
  readonly #duty: Duty;
  #version = '';
  #addresses: ReadonlySet<string> = new Set();

  constructor(deps: AddressWatchDeps) {
    this.#deps = deps;
    const round = (signal: AbortSignal): Promise<number> => this.#poll(signal);
    // The duty gets no logger, because the heartbeats already report servers that do not answer.
    this.#duty = new Duty({ task: 'follow the addresses of the region', retry: RETRY, round }, { clock: deps.clock });
  }

  start(): void {
    this.#duty.start();
  }

  /** Called when the node has switched to another server. */
  restart(): void {
    this.#duty.restart();
  }

  stop(): Promise<void> {
    this.#version = '';
    return this.#duty.stop();
  }

  /** @returns the pause before the next poll */
  async #poll(signal: AbortSignal): Promise<number> {
    const { read, servers, onChange, logger } = this.#deps;
    const failures: unknown[] = [];
    for (const server of servers()) {
      const reply = await read(server, this.#version, signal).catch((error: unknown) => void failures.push(error));
      signal.throwIfAborted();
      if (reply === undefined) continue;
      const { version, isWhole, added, removed, served } = reply;
      if (version === this.#version) return 0;
      const addresses = new Set([...(isWhole ? [] : this.#addresses), ...added]);
      for (const address of removed) addresses.delete(address);
      [this.#version, this.#addresses] = [version, addresses];
      await onChange(addresses, served);
      return 0;
    }
    logger.debug('no server has sent the addresses of the region', { errors: failures.map(String).join('; ') });
    throw new Error('no server answers');
  }
}
