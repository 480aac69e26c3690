import { isUuid, type AclPolicy, type AclRole, type AclToken } from '@steppe/domain';
import { secretDigest } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';
import { hash } from 'node:crypto';
import { MANAGEMENT_ACL } from '../decision/special-acls.js';
import { tokenExpired, tokenNotFound, type AclErrorDetail } from '../errors.js';
import { isSteppeError, msToNanoseconds, type Secret } from '@steppe/values';
import { isExpired } from '../objects/tokens.js';
import { ANONYMOUS_TOKEN, callerOfToken, callerOfWorkload, DISABLED_CALLER, type ResolvedCaller } from './caller.js';
import { gatherPolicies, PolicySetCompiler } from './policy-set.js';
import { isSignedToken, type WorkloadIdentity } from './workload-identity.js';
import { notAToken } from './signed-token.js';
import { TokenReference } from './token-reference.js';
import type { ResolveOptions, TokenResolver, TokenResolverOptions } from './token-resolver.js';

/** A running task and the policies attached to it, by name. */
export interface WorkloadRights {
  readonly workload: WorkloadIdentity;
  readonly policies: readonly AclPolicy[];
}

/**
 * A client agent's interface to the servers. Lookups of a secret fail with an ACL_* error of this package. Only
 * ACL_SERVERS_UNREACHABLE, for a transport failure or a missing leader, lets the client use cached answers; any other
 * error denies access.
 */
export interface AclRemote {
  /** The token with this secret; `undefined` for a secret without a token, such as that of a node. */
  whoAmI(secret: Secret): Promise<AclToken | undefined>;
  /** The task that holds a signed token, and the policies attached to it. */
  workload(token: Secret): Promise<WorkloadRights>;
  /** The policies that exist among the given names. @param secret - of the caller; `undefined` for anonymous */
  policies(names: readonly string[], secret: Secret | undefined): Promise<readonly AclPolicy[]>;
  /** The roles that exist among the given ids. */
  roles(ids: readonly string[], secret: Secret | undefined): Promise<readonly AclRole[]>;
}

export interface ClientTokenResolverOptions extends TokenResolverOptions {
  /** `acl.token_ttl`, milliseconds. */
  readonly tokenTtlMs: number;
  /** `acl.policy_ttl`, milliseconds. */
  readonly policyTtlMs: number;
  /** `acl.role_ttl`, milliseconds. */
  readonly roleTtlMs: number;
}

export interface ClientTokenResolverDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly remote: AclRemote;
}

const TOKENS = 128;
const POLICIES = 64;
const ROLES = 64;
const COMPILED_SETS = 64;
/** Size and TTL of the negative cache, so that a flood of invalid secrets does not reach the servers. */
const REFUSALS = 128;
const REFUSAL_TTL_MS = 1_000;
/** Clients expire tokens this much earlier, so that servers never receive an expired one from them. */
const EARLY_MS = 2_000;

/** Policies or roles by key; `undefined` for those that do not exist. */
type Found<V> = ReadonlyMap<string, V | undefined>;

/** A cache of policies or roles. */
interface Source<V> {
  readonly what: string;
  readonly cache: LRUCache<string, Aged<V | undefined>>;
  readonly ttlMs: number;
}

/** One request that is looked up in the caches. */
interface Request {
  readonly secret: Secret | undefined;
  readonly digest: string;
  readonly maxAgeMs: number;
}

/**
 * Resolves secrets on a client agent, which asks the servers and caches their answers. Callers with the same secret
 * share one request. While no server can be reached, cached answers, including roles, remain valid; once a server
 * rejects a secret, it is denied.
 */
export class ClientTokenResolver implements TokenResolver {
  readonly #options: ClientTokenResolverOptions;
  readonly #deps: ClientTokenResolverDeps;
  readonly #tokens = new LRUCache<string, Aged<AclToken>>({ max: TOKENS });
  /** `undefined` marks a policy that does not exist. */
  readonly #policies = new LRUCache<string, Aged<AclPolicy | undefined>>({ max: POLICIES });
  readonly #roles = new LRUCache<string, Aged<AclRole | undefined>>({ max: ROLES });
  readonly #refusals = new LRUCache<string, Aged<unknown>>({ max: REFUSALS });
  readonly #compiler = new PolicySetCompiler(COMPILED_SETS);
  readonly #inFlight = new Map<string, Promise<ResolvedCaller>>();

  constructor(options: ClientTokenResolverOptions, deps: ClientTokenResolverDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  resolve(secret: Secret | undefined, options: ResolveOptions = {}): ResolvedCaller | Promise<ResolvedCaller> {
    if (!this.#options.aclEnabled) return DISABLED_CALLER;
    const isAnonymous = secret === undefined || secret.isEmpty;
    if (!isAnonymous && TokenReference.matches(secret.reveal()) && !(secret instanceof TokenReference))
      throw notAToken();
    const digest = isAnonymous ? '' : cacheKey(secret);
    const request = {
      secret: isAnonymous ? undefined : secret,
      digest,
      maxAgeMs: options.maxAgeMs ?? Number.POSITIVE_INFINITY,
    };
    const mayBeWorkload = !isAnonymous && isSignedToken(secret.reveal()) && this.#tokens.get(digest) === undefined;
    return mayBeWorkload ? this.#resolveSigned(secret, request) : this.#resolveByToken(request);
  }

  #resolveByToken(request: Request): ResolvedCaller | Promise<ResolvedCaller> {
    const { digest } = request;
    const known = this.#fromCaches(request);
    if (known !== undefined) return known;
    const running = this.#inFlight.get(digest);
    if (running !== undefined) return running;
    const asked = this.#ask(request).finally(() => this.#inFlight.delete(digest));
    this.#inFlight.set(digest, asked);
    return asked;
  }

  /** Workloads are not cached: their tokens are valid while the allocation is alive, which only the servers know. */
  async #resolveSigned(token: Secret, request: Request): Promise<ResolvedCaller> {
    try {
      const { workload, policies } = await this.#deps.remote.workload(token);
      return callerOfWorkload(workload, this.#compiler.compile(workload, policies));
    } catch (error) {
      // Servers deny a valid token that is not a workload's, such as the JWT of another issuer.
      if (isSteppeError(error, 'ACL_PERMISSION_DENIED')) return this.#resolveByToken(request);
      throw error;
    }
  }

  /** The result, if it is fully cached. */
  #fromCaches(request: Request): ResolvedCaller | undefined {
    const { digest, secret } = request;
    const refusal = this.#refusals.get(digest);
    if (refusal !== undefined && this.#ageOf(refusal) <= Math.min(REFUSAL_TTL_MS, request.maxAgeMs))
      throw refusal.value;
    const token =
      secret === undefined ? ANONYMOUS_TOKEN : this.#fresh(this.#tokens, digest, this.#options.tokenTtlMs, request);
    if (token === undefined) return undefined;
    this.#refuseExpired(token, digest);
    if (token.type === 'management') return callerOfToken(token, MANAGEMENT_ACL);
    const roles = this.#allFresh(this.#roles, roleIds(token), this.#options.roleTtlMs, request);
    if (roles === undefined) return undefined;
    const policies = this.#allFresh(this.#policies, policyNames(token, roles), this.#options.policyTtlMs, request);
    return policies === undefined ? undefined : this.#compiled(token, roles, policies);
  }

  async #ask(request: Request): Promise<ResolvedCaller> {
    try {
      const token = await this.#resolveToken(request);
      this.#refuseExpired(token, request.digest);
      if (token.type === 'management') return callerOfToken(token, MANAGEMENT_ACL);
      const roles = await this.#loadRoles(token, request);
      return this.#compiled(token, roles, await this.#loadPolicies(policyNames(token, roles), request));
    } catch (error) {
      if (isRefusal(error)) {
        // Differs from Nomad: there, a client honors a cached secret that the servers reject.
        this.#tokens.delete(request.digest);
        // Until its stack is formatted, an error retains the objects of the call that failed.
        void (error as Error).stack;
        this.#refusals.set(request.digest, { value: error, atMs: this.#deps.clock.monotonic() });
      }
      throw error;
    }
  }

  async #resolveToken(request: Request): Promise<AclToken> {
    const { secret, digest } = request;
    if (secret === undefined) return ANONYMOUS_TOKEN;
    const fresh = this.#fresh(this.#tokens, digest, this.#options.tokenTtlMs, request);
    if (fresh !== undefined) return fresh;
    const askedAtMs = this.#deps.clock.monotonic();
    try {
      const token = await this.#deps.remote.whoAmI(secret);
      if (token === undefined) throw tokenNotFound();
      this.#tokens.set(digest, { value: token, atMs: askedAtMs });
      return token;
    } catch (error) {
      const known = this.#tokens.get(digest)?.value;
      if (known === undefined || !isOutage(error)) throw error;
      this.#warn('token', error);
      return known;
    }
  }

  #loadRoles(token: AclToken, request: Request): Promise<Found<AclRole>> {
    const { remote } = this.#deps;
    const source = { what: 'roles', cache: this.#roles, ttlMs: this.#options.roleTtlMs };
    return this.#load(source, roleIds(token), request, async (ids) => {
      const found = await remote.roles(ids, request.secret);
      return new Map(found.map((role) => [role.id, role]));
    });
  }

  #loadPolicies(names: readonly string[], request: Request): Promise<Found<AclPolicy>> {
    const { remote } = this.#deps;
    const source = { what: 'policies', cache: this.#policies, ttlMs: this.#options.policyTtlMs };
    return this.#load(source, names, request, async (missing) => {
      const found = await remote.policies(missing, request.secret);
      return new Map(found.map((policy) => [policy.name, policy]));
    });
  }

  /**
   * Loads all requested entries, from the cache if they are fresh, or during an outage even if they are not. The result
   * does not depend on the cache size: losing an evicted policy could lose a deny.
   */
  async #load<V>(
    { what, cache, ttlMs }: Source<V>,
    keys: readonly string[],
    request: Request,
    load: (missing: readonly string[]) => Promise<Found<V>>,
  ): Promise<Found<V>> {
    const known = new Map(keys.map((key) => [key, cache.get(key)]));
    const isFresh = (key: string): boolean => this.#isFresh(known.get(key), ttlMs, request);
    const missing = keys.filter((key) => !isFresh(key));
    const values = new Map(keys.map((key) => [key, known.get(key)?.value]));
    if (missing.length === 0) return values;
    const askedAtMs = this.#deps.clock.monotonic();
    try {
      const found = await load(missing);
      for (const key of missing) {
        values.set(key, found.get(key));
        cache.set(key, { value: found.get(key), atMs: askedAtMs });
      }
    } catch (error) {
      if (!isOutage(error) || missing.some((key) => known.get(key) === undefined)) throw error;
      this.#warn(what, error);
    }
    return values;
  }

  #compiled(token: AclToken, roles: Found<AclRole>, policies: Found<AclPolicy>): ResolvedCaller {
    const source = { policyByName: (name: string) => policies.get(name), roleById: (id: string) => roles.get(id) };
    return callerOfToken(token, this.#compiler.compile(token, gatherPolicies(token, source)));
  }

  #refuseExpired(token: AclToken, digest: string): void {
    if (!isExpired(token, msToNanoseconds(this.#deps.clock.now() + EARLY_MS))) return;
    this.#tokens.delete(digest);
    throw tokenExpired();
  }

  #fresh<V>(cache: LRUCache<string, Aged<V>>, key: string, ttlMs: number, request: Request): V | undefined {
    const entry = cache.get(key);
    return entry !== undefined && this.#isFresh(entry, ttlMs, request) ? entry.value : undefined;
  }

  /** `undefined` unless the cache has a fresh entry for every key. */
  #allFresh<V>(
    cache: LRUCache<string, Aged<V | undefined>>,
    keys: readonly string[],
    ttlMs: number,
    request: Request,
  ): Found<V> | undefined {
    const found = new Map<string, V | undefined>();
    for (const key of keys) {
      const entry = cache.get(key);
      if (entry === undefined || !this.#isFresh(entry, ttlMs, request)) return undefined;
      found.set(key, entry.value);
    }
    return found;
  }

  #isFresh(entry: Aged<unknown> | undefined, ttlMs: number, { maxAgeMs }: Request): boolean {
    return entry !== undefined && this.#ageOf(entry) <= Math.min(ttlMs, maxAgeMs);
  }

  #ageOf({ atMs }: { readonly atMs: number }): number {
    return this.#deps.clock.monotonic() - atMs;
  }

  #warn(what: string, error: unknown): void {
    this.#deps.logger.warn('servers unreachable, using cached ACL data', { what, error });
  }
}

/** Case matters in all secrets but UUIDs. */
const cacheKey = (secret: Secret): string =>
  isUuid(secret.reveal()) ? secretDigest(secret) : hash('sha256', secret.reveal(), 'hex');

const roleIds = ({ roles }: AclToken): readonly string[] => [...new Set(roles.map(({ id }) => id))];

const policyNames = ({ policies }: AclToken, roles: Found<AclRole>): readonly string[] => [
  ...new Set([...policies, ...Array.from(roles.values(), (role) => role?.policies ?? []).flat()]),
];

const isOutage = (error: unknown): boolean => isSteppeError(error, 'ACL_SERVERS_UNREACHABLE');

const REFUSED: ReadonlySet<string> = new Set<AclErrorDetail['code']>([
  'ACL_PERMISSION_DENIED',
  'ACL_TOKEN_NOT_FOUND',
  'ACL_TOKEN_EXPIRED',
  'ACL_TOKEN_MALFORMED',
]);

/** Whether the servers rejected the secret. */
const isRefusal = (error: unknown): boolean => isSteppeError(error) && REFUSED.has(error.code);

/** A value and the monotonic time at which it was cached. Expired values stay, for when no server responds. */
interface Aged<V> {
  readonly value: V;
  readonly atMs: number;
}
