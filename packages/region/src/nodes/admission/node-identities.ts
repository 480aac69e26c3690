import { NODE_POOL_WIRE, type Node } from '@steppe/domain';
import type { HeldIdentity } from '@steppe/domain/internal';
import { CLOCK_LEEWAY_MS } from '@steppe/region-client/internal';
import type { Clock, Logger } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { NODE_POOLS, NODE_SECRETS, NODES, SIGNING_KEYS } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { activeKey } from '../../workload/active-key.js';
import { FORMER_NODE_RETENTION_MS } from './former-nodes.js';
import type { NodeJwts } from './node-jwts.js';

export interface NodeIdentitiesDeps {
  readonly state: StateStore;
  readonly jwts: NodeJwts;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Part of the lifetime after which an identity is renewed. */
const RENEWAL_THRESHOLD = 2 / 3;
/** About a fifth of a core. When more nodes ask, as after the start of a large region, they get theirs with a heartbeat. */
const MAX_SIGNATURES_PER_SECOND = 200;

/** Issues and renews the identities of nodes, without writing to the state. */
export class NodeIdentities {
  readonly #deps: NodeIdentitiesDeps;
  /** The signing key of each node's identity, by the row of its secret, so that the entry goes when the node does. */
  readonly #keyIds = new WeakMap<object, string>();
  #budget = { second: 0, used: 0 };

  constructor(deps: NodeIdentitiesDeps) {
    this.#deps = deps;
  }

  /**
   * Never rejects, because a node works without an identity.
   * @param held - `undefined` to replace whatever the node has
   * @returns a new identity; `undefined` if none is due, or it must wait for a later heartbeat
   */
  async renew(nodeId: string, held: HeldIdentity | undefined): Promise<string | undefined> {
    const { state, jwts, logger } = this.#deps;
    const snapshot = state.snapshot();
    const node = snapshot.get(NODES, nodeId);
    const secret = snapshot.get(NODE_SECRETS, nodeId);
    if (node === undefined || secret === undefined) return undefined;
    const ttlMs = lifetimeMs(snapshot, node);
    if (held !== undefined && !this.#isDue(snapshot, held, ttlMs)) {
      this.#keyIds.set(secret, held.keyId);
      return undefined;
    }
    const key = activeKey(snapshot);
    if (key === undefined || !this.#takeTurn()) return undefined;
    try {
      const identity = await jwts.signIdentity(node, ttlMs);
      this.#keyIds.set(secret, key.id);
      return identity;
    } catch (error) {
      logger.warn('failed to sign node identity', { node_id: nodeId, error: errorMessage(error) });
      return undefined;
    }
  }

  /** The node with the key of its latest identity, if this server has heard of one since the node registered. */
  withCurrentKey(node: Node): Node {
    const secret = this.#deps.state.snapshot().get(NODE_SECRETS, node.id);
    const identitySigningKeyId = secret && this.#keyIds.get(secret);
    return identitySigningKeyId === undefined ? node : { ...node, identitySigningKeyId };
  }

  #isDue(reader: StateReader, { keyId, issuedAtMs, expiresAtMs }: HeldIdentity, ttlMs: number): boolean {
    // A rotation alone renews nothing: an older snapshot has only the older key.
    if (reader.get(SIGNING_KEYS, keyId) === undefined) return true;
    const ageMs = this.#deps.clock.now() - issuedAtMs;
    return ageMs < -CLOCK_LEEWAY_MS || ageMs >= RENEWAL_THRESHOLD * Math.min(ttlMs, expiresAtMs - issuedAtMs);
  }

  #takeTurn(): boolean {
    const second = Math.floor(this.#deps.clock.monotonic() / 1_000);
    if (second !== this.#budget.second) this.#budget = { second, used: 0 };
    this.#budget.used += 1;
    return this.#budget.used <= MAX_SIGNATURES_PER_SECOND;
  }
}

function lifetimeMs(reader: StateReader, { nodePool }: Node): number {
  const ttlMs = reader.get(NODE_POOLS, nodePool)?.nodeIdentityTtlMs ?? 0;
  return Math.min(ttlMs > 0 ? ttlMs : NODE_POOL_WIRE.empty.nodeIdentityTtlMs, FORMER_NODE_RETENTION_MS);
}
