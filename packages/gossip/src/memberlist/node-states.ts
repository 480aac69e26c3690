import { joinHostPort } from '@steppe/values/internal';
import { GOSSIP_METRICS } from '../metrics.js';
import type {
  AliveMessage,
  DeadMessage,
  BroadcastMessage,
  NodeVersions,
  PushPullNode,
  SuspectMessage,
} from '../wire/memberlist-message.js';
import { sameBytes } from '../wire/same-bytes.js';
import { isValidText, textByteLength } from '../wire/text.js';
import type { GossipNode } from './delegate.js';
import { SeenBroadcasts } from './seen-broadcasts.js';
import { hostOf } from './ip-address.js';
import { sameVersions, type LocalNode } from './local-node.js';
import { MAX_META_BYTES } from '../wire/tags.js';
import type { MembershipContext } from './membership-context.js';
import type { NodeRecord } from './node-table.js';
import type { MemberlistTiming } from './options.js';
import { Suspicion, suspicionBounds, type SuspicionBounds, type SuspicionOutcome } from './suspicion.js';

export const MAX_NAME_BYTES = 128;
/** Number of past suspicions remembered per node. */
const MAX_PAST_SUSPICIONS = 16;

export type NodeStatesOptions = Pick<
  MemberlistTiming,
  'suspicionMult' | 'suspicionMaxTimeoutMult' | 'probeIntervalMs' | 'deadNodeReclaimMs'
> & {
  /** Replaces a port of 0 in announcements of peers. */
  readonly boundPort: number;
  readonly maxNodes: number;
};

type Claim = AliveMessage & { readonly versions: NodeVersions };

type Refusal =
  | 'versions-missing'
  | 'versions-invalid'
  | 'address-invalid'
  | 'name-invalid'
  | 'meta-too-large'
  | 'table-full'
  | 'delegate';

/** Entries decoded from the same bytes are shared, and so are the claims derived from them. */
const claims = new WeakMap<PushPullNode, AliveMessage>();

function aliveMessageOf(entry: PushPullNode): AliveMessage {
  let message = claims.get(entry);
  if (message === undefined) {
    const { name, incarnation, address, port, meta, versions } = entry;
    message = { type: 'alive', node: name, incarnation, address, port, meta, ...(versions && { versions }) };
    claims.set(entry, message);
  }
  return message;
}

/**
 * Derives the state of each node from the messages about it. A claim only counts if its incarnation is new enough, and
 * a newer incarnation refutes a suspicion. A node is gone only if no one refutes a suspicion in time, or if it says so
 * itself.
 */
export class NodeStates {
  readonly #options: NodeStatesOptions;
  readonly #context: MembershipContext;
  readonly #local: LocalNode;
  readonly #seen = new SeenBroadcasts();
  /** The table's `setbacks` for which `#seen` is valid. */
  #setbacks = 0;
  #lastBounds: { readonly n: number; readonly bounds: SuspicionBounds } | undefined;

  constructor(options: NodeStatesOptions, local: LocalNode, context: MembershipContext) {
    this.#options = options;
    this.#local = local;
    this.#context = context;
  }

  /** Whether a message is already known to change nothing. Very cheap. */
  isStale({ serial }: BroadcastMessage): boolean {
    return this.#seen.has(serial) && this.#context.table.setbacks === this.#setbacks;
  }

  /** Handles a broadcast from a peer. */
  hear(message: BroadcastMessage): void {
    const { setbacks } = this.#context.table;
    if (setbacks !== this.#setbacks) {
      this.#seen.clear();
      this.#setbacks = setbacks;
    }
    switch (message.type) {
      case 'alive':
        this.alive(message);
        break;
      case 'suspect':
        this.suspect(message);
        break;
      case 'dead':
        this.dead(message);
        break;
    }
    if (this.#isNoOp(message)) this.#seen.add(message.serial);
  }

  alive(message: AliveMessage): void {
    const { versions } = message;
    if (versions === undefined) {
      this.#refuse(message.node, 'versions-missing');
      return;
    }
    if (versions.protocolMin === 0 || versions.protocolMax === 0 || versions.protocolMin > versions.protocolMax) {
      this.#refuse(message.node, 'versions-invalid');
      return;
    }
    const port = message.port === 0 ? this.#options.boundPort : message.port;
    const record = this.#context.table.get(message.node);
    const sameAddress =
      record !== undefined && record.node.port === port && sameBytes(record.node.address, message.address);
    const isLocal = message.node === this.#local.node.name;
    // Most broadcasts are duplicates, so this must be cheap.
    if (sameAddress && !isLocal && message.incarnation <= record.node.incarnation) return;
    const claim: Claim = message.port === port ? (message as Claim) : { ...message, versions, port };
    if (record === undefined) {
      this.#insert(claim);
      return;
    }
    if (!sameAddress && !this.#mayMove(record.node)) {
      this.#handleConflict(record.node, claim);
      return;
    }
    if (isLocal) {
      this.#local.handleAlive(claim);
      return;
    }
    const { node } = record;
    const candidate = this.#candidate(claim, node.state === 'alive' ? node.stateSinceMs : undefined);
    if (candidate === undefined) return;
    const wasGone = node.state === 'dead' || node.state === 'left';
    this.#endSuspicion(record, 'refuted');
    this.#context.table.update(record, candidate);
    this.#spread(claim, GOSSIP_METRICS.alive);
    if (wasGone) this.#context.delegate.tell('onJoin', record.node);
    else if (!sameBytes(node.meta, claim.meta)) this.#context.delegate.tell('onUpdate', record.node);
  }

  suspect(message: SuspectMessage): void {
    const record = this.#context.table.get(message.node);
    if (record === undefined || message.incarnation < record.node.incarnation) return;
    if (message.node === this.#local.node.name) {
      this.#local.handleAccusation(message);
      return;
    }
    if (record.suspicion !== undefined) {
      if (record.suspicion.confirm(message.from)) this.#context.announce(message);
      return;
    }
    if (record.node.state !== 'alive') return;
    this.#spread(message, GOSSIP_METRICS.suspect);
    this.#change(record, { state: 'suspect', incarnation: message.incarnation });
    const { clock, logger, table } = this.#context;
    const suspicion = new Suspicion(message, this.#bounds(table.size), clock, () => {
      const { name, incarnation } = record.node;
      logger.info('suspicion timed out without a refutation, marking the node as dead', {
        node: name,
        confirmations: suspicion.confirmed,
      });
      this.dead({ type: 'dead', node: name, incarnation, from: this.#local.node.name });
    });
    record.suspicion = suspicion;
  }

  dead(message: DeadMessage): void {
    const record = this.#context.table.get(message.node);
    if (record === undefined || message.incarnation < record.node.incarnation) return;
    if (message.node === this.#local.node.name) {
      this.#local.handleAccusation(message);
      return;
    }
    if (record.node.state === 'dead' || record.node.state === 'left') return;
    this.#endSuspicion(record, 'died');
    this.#spread(message, GOSSIP_METRICS.dead);
    this.#change(record, {
      state: message.from === message.node ? 'left' : 'dead',
      incarnation: message.incarnation,
    });
    this.#context.delegate.tell('onLeave', record.node);
  }

  /**
   * Merges the node list of a push/pull. A node that the peer considers dead only becomes suspect here, so that it can
   * refute.
   */
  merge(nodes: readonly PushPullNode[]): void {
    const from = this.#local.node.name;
    for (const node of nodes) {
      const { name, state, incarnation } = node;
      switch (state) {
        case 'alive':
          this.alive(aliveMessageOf(node));
          break;
        case 'left':
          this.dead({ type: 'dead', node: name, incarnation, from: name });
          break;
        case 'dead':
        case 'suspect':
          this.suspect({ type: 'suspect', node: name, incarnation, from });
          break;
      }
    }
  }

  /**
   * Whether a message changes nothing, now or later. While an entry exists under the same address, its incarnation
   * never decreases. Within one incarnation, the state only moves from alive to suspect to gone, and the accusers are
   * remembered until then.
   */
  #isNoOp(message: BroadcastMessage): boolean {
    const record = this.#context.table.get(message.node);
    if (record === undefined || message.node === this.#local.node.name) return false;
    const { node, suspicion } = record;
    if (message.type === 'alive') {
      return (
        message.versions !== undefined &&
        message.incarnation <= node.incarnation &&
        message.port === node.port &&
        sameBytes(node.address, message.address)
      );
    }
    if (message.incarnation !== node.incarnation) return message.incarnation < node.incarnation;
    if (node.state === 'dead' || node.state === 'left') return true;
    return message.type === 'suspect' && suspicion !== undefined && !suspicion.wants(message.from);
  }

  /** Stops the timers of all suspicions. */
  stop(): void {
    for (const { suspicion } of this.#context.table.records()) suspicion?.stop();
  }

  #insert(claim: Claim): void {
    // Differs from memberlist, where incarnation 0, which no node uses, leaves a dead entry behind.
    if (claim.incarnation === 0) return;
    const bytes = textByteLength(claim.node);
    if (bytes < 1 || bytes > MAX_NAME_BYTES || !isValidText(claim.node)) {
      this.#refuse(claim.node, 'name-invalid');
      return;
    }
    if (this.#context.table.size >= this.#options.maxNodes) {
      this.#refuse(claim.node, 'table-full');
      return;
    }
    const candidate = this.#candidate(claim);
    if (candidate === undefined) return;
    const { node } = this.#context.table.insert(candidate);
    this.#spread(claim, GOSSIP_METRICS.alive);
    this.#context.delegate.tell('onJoin', node);
  }

  /** The node that the claim would create, alive since `stateSinceMs`; `undefined` if it is refused. */
  #candidate(claim: Claim, stateSinceMs = this.#context.clock.monotonic()): GossipNode | undefined {
    const host = hostOf(claim.address);
    if (host === undefined) {
      this.#refuse(claim.node, 'address-invalid');
      return undefined;
    }
    if (claim.meta.length > MAX_META_BYTES) {
      this.#refuse(claim.node, 'meta-too-large');
      return undefined;
    }
    const own = this.#local.node.versions;
    const candidate: GossipNode = Object.freeze({
      name: claim.node,
      address: claim.address,
      host,
      port: claim.port,
      meta: claim.meta,
      // Most nodes announce the same six numbers, so they share one object.
      versions: sameVersions(claim.versions, own) ? own : claim.versions,
      incarnation: claim.incarnation,
      state: 'alive',
      stateSinceMs,
    });
    const reason = this.#context.delegate.refuseAlive(candidate);
    if (reason === undefined) return candidate;
    this.#refuse(claim.node, 'delegate', reason);
    return undefined;
  }

  /** Whether a known node may now be alive at another address. */
  #mayMove({ name, state, stateSinceMs }: GossipNode): boolean {
    if (name === this.#local.node.name) return false;
    if (state === 'left') return true;
    const { deadNodeReclaimMs } = this.#options;
    if (state !== 'dead' || deadNodeReclaimMs === 0) return false;
    return this.#context.clock.monotonic() - stateSinceMs >= deadNodeReclaimMs;
  }

  #handleConflict(existing: GossipNode, claim: Claim): void {
    const host = hostOf(claim.address);
    if (host === undefined) return;
    this.#context.metrics.incrCounter(GOSSIP_METRICS.conflicts);
    this.#context.logger.error('conflicting address for node', {
      node: claim.node,
      mine: joinHostPort(existing.host, existing.port),
      theirs: joinHostPort(host, claim.port),
      state: existing.state,
    });
    this.#context.delegate.tell(
      'onConflict',
      existing,
      Object.freeze({
        name: claim.node,
        address: claim.address,
        host,
        port: claim.port,
        meta: claim.meta,
        versions: claim.versions,
        incarnation: claim.incarnation,
        state: 'alive',
        stateSinceMs: this.#context.clock.monotonic(),
      }),
    );
  }

  #spread(message: BroadcastMessage, metric: string): void {
    this.#context.announce(message);
    this.#context.metrics.incrCounter(metric);
  }

  #change(record: NodeRecord, change: Pick<GossipNode, 'state' | 'incarnation'>): void {
    const stateSinceMs = this.#context.clock.monotonic();
    const { name, address, host, port, meta, versions } = record.node;
    const { state, incarnation } = change;
    // Written out because a copy made by spreading takes 50 % more memory.
    const node = { name, address, host, port, meta, versions, incarnation, state, stateSinceMs };
    this.#context.table.update(record, Object.freeze(node));
  }

  /** Returns the same object until the table grows or shrinks, because many suspicions may start at once. */
  #bounds(n: number): SuspicionBounds {
    if (this.#lastBounds?.n !== n) this.#lastBounds = { n, bounds: suspicionBounds(n, this.#options) };
    return this.#lastBounds.bounds;
  }

  #endSuspicion(record: NodeRecord, outcome: Exclude<SuspicionOutcome, 'pending'>): void {
    const { suspicion } = record;
    if (suspicion === undefined) return;
    suspicion.end(outcome);
    record.suspicion = undefined;
    record.pastSuspicions = [...record.pastSuspicions.slice(1 - MAX_PAST_SUSPICIONS), suspicion.record()];
  }

  #refuse(node: string, reason: Refusal, because?: string): void {
    this.#context.metrics.incrCounter(GOSSIP_METRICS.aliveRefused, 1, { reason });
    this.#context.logger.warn('refusing an announced node', { node, reason: because ?? reason });
  }
}
