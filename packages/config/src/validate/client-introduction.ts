import type { AgentConfig } from '../schema/agent-schema.js';

const DEFAULT_KEY = 'server.client_introduction.default_identity_ttl';
const MAX_KEY = 'server.client_introduction.max_identity_ttl';

/**
 * The enforcement level in effect. Without ACLs, anybody who reaches the API could create an introduction token, so
 * requiring one would be no protection.
 */
export function introductionEnforcement({ server, acl }: AgentConfig): 'none' | 'warn' | 'strict' {
  const level = server.clientIntroduction.enforcement.toLowerCase();
  if (level === 'none' || level === 'warn' || level === 'strict') return level;
  return acl.enabled === true ? 'strict' : 'warn';
}

/** Checks the lifetimes of introduction tokens. */
export function clientIntroductionProblem({
  server,
}: AgentConfig): readonly [key: string, message: string] | undefined {
  const { defaultIdentityTtlMs, maxIdentityTtlMs } = server.clientIntroduction;
  if (defaultIdentityTtlMs <= 0) return [DEFAULT_KEY, `${DEFAULT_KEY} must be greater than 0`];
  return maxIdentityTtlMs < defaultIdentityTtlMs
    ? [MAX_KEY, `${MAX_KEY} must not be less than ${DEFAULT_KEY}`]
    : undefined;
}
