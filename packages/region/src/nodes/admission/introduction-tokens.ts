import { DEFAULT_NODE_POOL } from '@steppe/domain/internal';
import { Secret } from '@steppe/values';
import { FORMER_NODE_RETENTION_MS } from './former-nodes.js';
import type { NodeJwts } from './node-jwts.js';

export interface IntroductionTokensOptions {
  /** `server.client_introduction.default_identity_ttl`, milliseconds. */
  readonly defaultTtlMs: number;
  /** `server.client_introduction.max_identity_ttl`, milliseconds. */
  readonly maxTtlMs: number;
}

/** The nodes that a token admits, and for how long. */
interface IntroductionRequest {
  /** Empty for any name. */
  readonly nodeName: string;
  /** Default, also if empty: `default`. */
  readonly nodePool?: string;
  /** Milliseconds; 0 for the configured default. */
  readonly ttlMs: number;
  /** The join token whose revocation also ends this token. */
  readonly joinTokenId?: string;
}

/** Creates introduction tokens. It only reads the state, so it works on every server. */
export class IntroductionTokens {
  readonly #options: IntroductionTokensOptions;
  readonly #jwts: NodeJwts;

  constructor(options: IntroductionTokensOptions, { jwts }: { readonly jwts: NodeJwts }) {
    this.#options = options;
    this.#jwts = jwts;
  }

  /** For callers of the API: the lifetime is cut to the configured maximum. Rejects like {@link mint}. */
  create(request: IntroductionRequest): Promise<Secret> {
    return this.mint({ ...request, ttlMs: Math.min(request.ttlMs, this.#options.maxTtlMs) });
  }

  /**
   * For the servers themselves: the lifetime may be up to 90 days. A token also ends when its root key is deleted.
   * Rejects with SIGNING_KEY_MISSING, or a `RangeError` for a negative lifetime.
   */
  async mint({ nodeName, nodePool = '', ttlMs, joinTokenId }: IntroductionRequest): Promise<Secret> {
    if (!(ttlMs >= 0)) throw new RangeError(`invalid lifetime of an introduction token: ${ttlMs} ms`);
    const lifetimeMs = Math.min(ttlMs || this.#options.defaultTtlMs, FORMER_NODE_RETENTION_MS);
    return new Secret(
      await this.#jwts.signIntroduction(nodeName, nodePool || DEFAULT_NODE_POOL, lifetimeMs, joinTokenId),
    );
  }
}
