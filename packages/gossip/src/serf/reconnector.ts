import type { Logger, Random } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { GossipAddress } from '../transport/transport.js';
import type { MemberTable } from './member-table.js';

export interface ReconnectorDeps {
  readonly random: Random;
  readonly table: MemberTable;
  /** Exchanges state with one address. @throws if that fails */
  readonly join: (address: GossipAddress) => Promise<void>;
  readonly logger: Logger;
}

/** Periodically checks whether a failed member has returned, which reunites a pool after a long partition. */
export class Reconnector {
  readonly #deps: ReconnectorDeps;

  constructor(deps: ReconnectorDeps) {
    this.#deps = deps;
  }

  /** The pool as a whole tries about one failed member per interval, so each member rarely does. */
  tick(): void {
    const { random, table, join, logger } = this.#deps;
    const failed = table.members().filter(({ status }) => status === 'failed');
    if (failed.length === 0) return;
    const reachable = table.size - failed.length - table.count('left');
    if (random.next() > failed.length / Math.max(1, reachable)) return;
    const member = failed[Math.floor(random.next() * failed.length)];
    if (member === undefined) return;
    logger.info('trying to reconnect', { member: member.name });
    join({ host: member.address, port: member.port }).catch((error: unknown) =>
      logger.debug('failed member is still unreachable', { member: member.name, error: errorMessage(error) }),
    );
  }
}
