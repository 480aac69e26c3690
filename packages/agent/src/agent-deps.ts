import type { AgentDeps as CoreDeps } from '@steppe/agent-core';
import type { Membership } from '@steppe/gossip';

/** The services of an `Agent`. `@steppe/agent-core` names only the part of the membership that it uses. */
export interface AgentDeps extends CoreDeps {
  readonly membership: Membership | undefined;
}
