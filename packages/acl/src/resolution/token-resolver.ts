import type { Secret } from '@steppe/values';
import type { ResolvedCaller } from './caller.js';

export interface ResolveOptions {
  /**
   * Maximum age of a cached answer, in milliseconds; long-lived streams use a short one. Resolvers without a cache ignore
   * it. Default: the configured TTLs.
   */
  readonly maxAgeMs?: number;
}

/** Resolves the secret of a caller to its identity and rights. */
export interface TokenResolver {
  /**
   * @param secret - `undefined` or empty for an anonymous caller
   * @returns the caller synchronously if no request is needed, which saves hot paths an `await`
   * @throws ACL_PERMISSION_DENIED, ACL_TOKEN_NOT_FOUND, ACL_TOKEN_EXPIRED, ACL_TOKEN_MALFORMED; ACL_POLICY_UNREADABLE;
   * ACL_SERVERS_UNREACHABLE
   */
  resolve(secret: Secret | undefined, options?: ResolveOptions): ResolvedCaller | Promise<ResolvedCaller>;
}

export interface TokenResolverOptions {
  /** `acl.enabled` of the configuration. */
  readonly aclEnabled: boolean;
}
