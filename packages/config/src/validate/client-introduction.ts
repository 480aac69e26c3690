import type { AgentConfig } from '../schema/agent-schema.js';

const DEFAULT_KEY = 'server.client_introduction.default_identity_ttl';
const MAX_KEY = 'server.client_introduction.max_identity_ttl';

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
