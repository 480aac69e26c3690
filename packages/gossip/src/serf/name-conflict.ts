import type { Logger } from '@steppe/runtime';
import { joinHostPort } from '@steppe/values/internal';
import { gossipError } from '../errors.js';
import type { GossipNode } from '../memberlist/delegate.js';
import { hostOf } from '../memberlist/ip-address.js';
import { decodeConflictResponse } from '../wire/serf-codec.js';
import { encodeText } from '../wire/text.js';
import { INTERNAL_QUERY } from './internal-queries.js';
import type { Query } from './query-collector.js';

export interface NameConflictOptions {
  readonly name: string;
  /** Whether the pool votes on who keeps the name. Otherwise, the conflict is only logged. */
  readonly vote: boolean;
  /** Whether the name of a failed member may move to another address. */
  readonly reclaimsDead?: boolean;
}

export interface NameConflictDeps {
  readonly ask: (name: string, payload: Uint8Array) => Query;
  /** This member's own node. */
  readonly local: () => GossipNode;
  /** Called when the vote assigns the name to the other member. */
  readonly onLost: () => void;
  readonly onError?: ((error: unknown) => void) | undefined;
  readonly logger: Logger;
}

/** Handles two members with the same name. */
export class NameConflict {
  readonly #options: NameConflictOptions;
  readonly #deps: NameConflictDeps;
  #voting = false;

  constructor(options: NameConflictOptions, deps: NameConflictDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  detected(existing: GossipNode, other: GossipNode): void {
    const fields = {
      member: existing.name,
      known: joinHostPort(existing.host, existing.port),
      other: joinHostPort(other.host, other.port),
    };
    if (existing.name !== this.#options.name) {
      this.#deps.logger.warn('two members claim the same name', fields);
      return;
    }
    this.#deps.logger.error('another member claims the name of this member', fields);
    this.#report(other);
    if (this.#options.vote && !this.#voting) void this.#vote();
  }

  /** A failed member also keeps its name for a while, which the failure detector does not report as a conflict. */
  checkJoin(nodes: readonly GossipNode[]): void {
    if (this.#deps.onError === undefined) return;
    const { name, host, port } = this.#deps.local();
    const holder = nodes.find((node) => node.name === name && (node.host !== host || node.port !== port));
    if (holder?.state === 'suspect' || (holder?.state === 'dead' && !this.#options.reclaimsDead)) this.#report(holder);
  }

  #report({ name, host, port, state }: GossipNode): void {
    const address = joinHostPort(host, port);
    const isAlive = state === 'alive';
    const holder = isAlive ? `the member at ${address}` : `a failed member at ${address}, until the pool forgets it`;
    const detail = { code: 'GOSSIP_NAME_TAKEN', member: name, address, isAlive } as const;
    this.#deps.onError?.(gossipError(detail, `the name ${JSON.stringify(name)} is taken by ${holder}`));
  }

  async #vote(): Promise<void> {
    const { ask, local, onLost, logger } = this.#deps;
    this.#voting = true;
    const { responses } = await ask(INTERNAL_QUERY.conflict, encodeText(this.#options.name)).done;
    this.#voting = false;
    const { host, port } = local();
    let votes = 0;
    let forUs = 0;
    for (const payload of responses.values()) {
      const member = decodeConflictResponse(payload);
      if (member === undefined) continue;
      votes += 1;
      if (member !== 'unknown' && hostOf(member.address) === host && member.port === port) forUs += 1;
    }
    // As in serf: without any votes, this member does not win and gives up the name.
    if (forUs >= Math.floor(votes / 2) + 1) {
      logger.info('the pool voted that this member keeps its name', { forUs, votes });
      return;
    }
    logger.error('the pool voted that another member keeps this name', { forUs, votes });
    onLost();
  }
}
