import type { ApiClient } from '../kit/api-client.js';

export interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

/** Creates a token that may read agents and nodes. */
export async function createReader(agent: ApiClient, ExpirationTTL?: string): Promise<Token> {
  const Rules = 'agent { policy = "read" } node { policy = "read" }';
  await agent.put('/v1/acl/policy/reader', { Name: 'reader', Rules });
  return agent.put('/v1/acl/token', { Type: 'client', Policies: ['reader'], ExpirationTTL });
}

/** The status with which each of the agents answers the holder of a token. */
export const statusesFor = (
  { SecretID: token }: Pick<Token, 'SecretID'>,
  agents: readonly ApiClient[],
  path = '/v1/agent/self',
): Promise<readonly number[]> =>
  Promise.all(agents.map(async (agent) => (await agent.request(path, { token })).status));
