import { isUuid, type AclPolicy, type AclToken } from '@steppe/domain';
import { isSameDigest, secretDigest } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { Acl } from '../decision/acl.js';
import { clientAcl, MANAGEMENT_ACL } from '../decision/special-acls.js';
import { permissionDenied, tokenExpired } from '../errors.js';
import { msToNanoseconds, type Secret } from '@steppe/values';
import { isExpired } from '../objects/tokens.js';
import {
  ANONYMOUS_TOKEN,
  callerOfNode,
  callerOfToken,
  callerOfWorkload,
  DISABLED_CALLER,
  LEADER_TOKEN,
  type ResolvedCaller,
} from './caller.js';
import { gatherPolicies, PolicySetCompiler, type PolicySource } from './policy-set.js';
import { notAToken } from './signed-token.js';
import { isSignedToken, policiesOfWorkload, type WorkloadVerifier } from './workload-identity.js';
import { TokenReference } from './token-reference.js';
import type { TokenResolver, TokenResolverOptions } from './token-resolver.js';

/** A node identified by its secret. */
export interface NodeIdentity {
  readonly nodeId: string;
  /** `undefined` if the node is no longer registered. */
  readonly nodePool: string | undefined;
  /** Computed by {@link secretDigest}. */
  readonly digest: string;
}

/** The current state of a server; changes take effect on the next call. */
export interface AclSource extends PolicySource {
  /** Changes whenever a policy or role changes. While it stays the same, so do the rights of every token. */
  rightsVersion(): number;
  allPolicies(): Iterable<AclPolicy>;
  /** @param digest - computed by `secretDigest` */
  tokenBySecret(digest: string): AclToken | undefined;
  /** @param digest - computed by `secretDigest` */
  nodeBySecret(digest: string): NodeIdentity | undefined;
  /** The secret of the leader's own calls, while this server is the leader. */
  leaderSecret(): Secret | undefined;
}

export interface ServerTokenResolverDeps {
  readonly clock: Clock;
  readonly source: AclSource;
  /** Verifies signed tokens; without it, they are all rejected. */
  readonly workloads?: WorkloadVerifier;
  /**
   * Describes the holder of a credential from another issuer as a token. It is asked first, and returns or resolves to
   * `undefined` for a credential that it does not know.
   */
  readonly foreignToken?: ((secret: Secret) => AclToken | undefined | Promise<AclToken | undefined>) | undefined;
}

/** Maximum number of compiled policy sets in the cache. */
const COMPILED_SETS = 512;

/**
 * Resolves secrets on a server, which has every token, so deletions, changes and expiry take effect immediately. Secrets
 * are looked up by digest and confirmed in constant time. Unknown secrets are not cached, because a lookup is just as
 * cheap.
 */
export class ServerTokenResolver implements TokenResolver {
  readonly #options: TokenResolverOptions;
  readonly #deps: ServerTokenResolverDeps;
  readonly #compiler = new PolicySetCompiler(COMPILED_SETS);
  /** Callers of stored tokens, valid while their rights stay the same. */
  readonly #callers = new WeakMap<AclToken, { readonly version: number; readonly caller: ResolvedCaller }>();
  /** Digests of the secrets of stored tokens, each computed once. */
  readonly #digests = new WeakMap<AclToken, string>();

  constructor(options: TokenResolverOptions, deps: ServerTokenResolverDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  resolve(secret: Secret | undefined): ResolvedCaller | Promise<ResolvedCaller> {
    if (!this.#options.aclEnabled) return DISABLED_CALLER;
    if (secret === undefined || secret.isEmpty) return this.#resolveToken(ANONYMOUS_TOKEN);
    const foreign = this.#deps.foreignToken?.(secret);
    if (foreign === undefined) return this.#ofOwn(secret);
    if (!('then' in foreign)) return this.#ofUnexpired(foreign);
    return foreign.then((token) => (token === undefined ? this.#ofOwn(secret) : this.#ofUnexpired(token)));
  }

  #ofOwn(secret: Secret): ResolvedCaller | Promise<ResolvedCaller> {
    const isReference = secret instanceof TokenReference;
    if (!isReference && !isUuid(secret.reveal())) return this.#resolveSigned(secret);
    const digest = isReference ? secret.digest : secretDigest(secret);
    const token = this.#deps.source.tokenBySecret(digest);
    if (token !== undefined && isSameDigest(this.#digestOf(token), digest)) return this.#ofUnexpired(token);
    if (isReference) throw permissionDenied();
    if (this.#isLeader(digest)) return callerOfToken(LEADER_TOKEN, MANAGEMENT_ACL);
    return this.#ofNode(digest);
  }

  #resolveSigned(secret: Secret): Promise<ResolvedCaller> {
    const { workloads } = this.#deps;
    if (workloads === undefined || !isSignedToken(secret.reveal())) throw notAToken();
    return workloads.verify(secret).then((workload) => {
      const policies = policiesOfWorkload(workload, this.#deps.source.allPolicies());
      return callerOfWorkload(workload, this.#compiler.compile(workload, policies));
    });
  }

  #ofUnexpired(token: AclToken): ResolvedCaller {
    if (token.expirationTimeNs !== undefined && isExpired(token, msToNanoseconds(this.#deps.clock.now())))
      throw tokenExpired();
    return this.#resolveToken(token);
  }

  #resolveToken(token: AclToken): ResolvedCaller {
    const version = this.#deps.source.rightsVersion();
    const known = this.#callers.get(token);
    if (known?.version === version) return known.caller;
    const caller = callerOfToken(token, this.#aclOf(token));
    this.#callers.set(token, { version, caller });
    return caller;
  }

  #aclOf(token: AclToken): Acl {
    if (token.type === 'management') return MANAGEMENT_ACL;
    return this.#compiler.compile(token, gatherPolicies(token, this.#deps.source));
  }

  #ofNode(digest: string): ResolvedCaller {
    const node = this.#deps.source.nodeBySecret(digest);
    if (node?.nodePool === undefined || !isSameDigest(node.digest, digest)) throw permissionDenied();
    return callerOfNode(node.nodeId, clientAcl(node.nodePool));
  }

  #isLeader(digest: string): boolean {
    const secret = this.#deps.source.leaderSecret();
    return secret !== undefined && !secret.isEmpty && isSameDigest(secretDigest(secret), digest);
  }

  #digestOf(token: AclToken): string {
    const known = this.#digests.get(token) ?? secretDigest(token.secretId);
    this.#digests.set(token, known);
    return known;
  }
}
