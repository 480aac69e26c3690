import type { Timer } from '@steppe/runtime';
import { stallCause } from '@steppe/runtime/internal';
import { GOSSIP_METRICS } from '../metrics.js';
import type { AliveMessage, DeadMessage, NodeVersions, SuspectMessage } from '../wire/memberlist-message.js';
import { sameBytes } from '../wire/same-bytes.js';
import type { BroadcastOutcome } from './broadcast-queue.js';
import type { GossipNode } from './delegate.js';
import type { MembershipContext } from './membership-context.js';
import type { NodeRecord } from './node-table.js';

/** Incarnations are uint32 on the wire. */
export const MAX_INCARNATION = 2 ** 32 - 1;

/** The properties that this node announces. */
export interface LocalIdentity {
  readonly name: string;
  readonly address: Uint8Array;
  readonly host: string;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly versions: NodeVersions;
}

export interface LocalNodeOptions {
  /** Minimum time between two refutations, regardless of the number of claims. */
  readonly gossipIntervalMs: number;
}

/**
 * The entry of the local node. Only the node itself raises its incarnation, which never decreases. Until it leaves, it
 * refutes every claim that it is suspect or dead, or that misstates its data, with a newer incarnation.
 */
export class LocalNode {
  readonly #options: LocalNodeOptions;
  readonly #context: MembershipContext;
  readonly #record: NodeRecord;
  #leaving = false;
  #lastRefutationMs = -Infinity;
  #highestClaim = 0;
  #pendingRefutation: Timer | undefined;

  /** Adds this node to the table and announces it. Every process starts with incarnation 1. */
  constructor(identity: LocalIdentity, options: LocalNodeOptions, context: MembershipContext) {
    this.#options = options;
    this.#context = context;
    this.#record = context.table.insert(
      Object.freeze({ ...identity, incarnation: 1, state: 'alive', stateSinceMs: context.clock.monotonic() }),
    );
    this.#announceAlive();
    context.delegate.tell('onJoin', this.node);
  }

  get node(): GossipNode {
    return this.#record.node;
  }

  /** Whether the departure has been announced. */
  get leaving(): boolean {
    return this.#leaving;
  }

  /** Announces new metadata under the next incarnation. */
  updateMeta(meta: Uint8Array, onDone: (outcome: BroadcastOutcome) => void): void {
    this.#change({ meta, incarnation: Math.min(this.node.incarnation + 1, MAX_INCARNATION) });
    this.#announceAlive(onDone);
    this.#context.delegate.tell('onUpdate', this.node);
  }

  /** Marks this node as left and announces it. Another call only registers `onDone`. */
  leave(onDone: (outcome: BroadcastOutcome) => void): void {
    if (this.#leaving) {
      onDone('sent');
      return;
    }
    this.#leaving = true;
    this.stop();
    this.#change({ state: 'left', stateSinceMs: this.#context.clock.monotonic() });
    const { name, incarnation } = this.node;
    this.#context.announce({ type: 'dead', node: name, from: name, incarnation }, onDone);
    this.#context.delegate.tell('onLeave', this.node);
  }

  /** Handles a claim that this node is alive. It only needs an answer if it differs from the actual data. */
  handleAlive(message: AliveMessage & { readonly versions: NodeVersions }): void {
    const { incarnation, meta, versions } = this.node;
    if (this.#leaving || message.incarnation < incarnation) return;
    const same = sameBytes(message.meta, meta) && sameVersions(message.versions, versions);
    if (message.incarnation === incarnation && same) return;
    this.#refute(message.incarnation);
  }

  /** Handles a claim that this node is suspect or dead. */
  handleAccusation(message: SuspectMessage | DeadMessage): void {
    if (this.#leaving || message.incarnation < this.node.incarnation) return;
    this.#context.logger.warn('refuting a claim about this node', {
      ...stallCause(),
      claim: message.type,
      from: message.from,
      incarnation: message.incarnation,
    });
    this.#refute(message.incarnation);
  }

  /** Cancels a pending refutation. */
  stop(): void {
    this.#pendingRefutation?.cancel();
    this.#pendingRefutation = undefined;
  }

  /**
   * Differs from memberlist: any number of claims causes only one refutation per gossip interval, above the highest
   * claim.
   */
  #refute(claimed: number): void {
    this.#highestClaim = Math.max(this.#highestClaim, claimed);
    if (this.#pendingRefutation !== undefined) return;
    const waitMs = this.#lastRefutationMs + this.#options.gossipIntervalMs - this.#context.clock.monotonic();
    if (waitMs <= 0) {
      this.#refuteNow();
      return;
    }
    this.#pendingRefutation = this.#context.clock.setTimer(waitMs, () => {
      this.#pendingRefutation = undefined;
      // A metadata update in the meantime may already have refuted the claim.
      if (this.#highestClaim >= this.node.incarnation) this.#refuteNow();
    });
  }

  #refuteNow(): void {
    const { awareness, clock, logger, metrics } = this.#context;
    if (this.#highestClaim >= MAX_INCARNATION) {
      logger.error(
        'a claim about this node uses the highest possible incarnation and cannot be refuted without a restart',
      );
      metrics.incrCounter(GOSSIP_METRICS.refutationImpossible);
    }
    const next = Math.max(this.node.incarnation + 1, this.#highestClaim + 1);
    this.#change({ incarnation: Math.min(next, MAX_INCARNATION) });
    this.#lastRefutationMs = clock.monotonic();
    awareness.adjust(1);
    metrics.incrCounter(GOSSIP_METRICS.refutations);
    // memberlist leaves queued claims about the local node in the queue. Here, the refutation replaces them.
    this.#announceAlive();
  }

  #change(change: Partial<GossipNode>): void {
    this.#context.table.update(this.#record, Object.freeze({ ...this.node, ...change }));
  }

  #announceAlive(onDone?: (outcome: BroadcastOutcome) => void): void {
    const { name, address, port, meta, versions, incarnation } = this.node;
    this.#context.announce({ type: 'alive', node: name, address, port, meta, versions, incarnation }, onDone);
  }
}

export function sameVersions(a: NodeVersions, b: NodeVersions): boolean {
  return (
    a === b ||
    (a.protocolMin === b.protocolMin &&
      a.protocolMax === b.protocolMax &&
      a.protocolCurrent === b.protocolCurrent &&
      a.delegateMin === b.delegateMin &&
      a.delegateMax === b.delegateMax &&
      a.delegateCurrent === b.delegateCurrent)
  );
}
