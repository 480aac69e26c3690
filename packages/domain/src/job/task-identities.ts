import type { Task } from './task.js';
import { IDENTITY_WIRE, type TaskIdentity } from './identity.js';

/** The identity that every task has, even if its job does not mention it. */
export const DEFAULT_IDENTITY = 'default';

/** Audience of tokens for the API itself. */
export const API_AUDIENCE = 'nomadproject.io';

/** A signed identity token (a JWT) of a task. */
export interface SignedIdentity {
  readonly task: string;
  /** Name of the identity. */
  readonly identity: string;
  readonly token: string;
}

/**
 * All identities of a task with name and audience, the default one first. Older agents do not send the list of
 * additional identities.
 */
export function identitiesOf({
  identity = IDENTITY_WIRE.empty,
  identities = [],
}: Pick<Task, 'identity'> & Partial<Pick<Task, 'identities'>>): readonly TaskIdentity[] {
  const audience = identity.audience.length === 0 ? [API_AUDIENCE] : identity.audience;
  return [{ ...identity, name: identity.name || DEFAULT_IDENTITY, audience }, ...identities];
}
