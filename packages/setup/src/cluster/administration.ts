import type { AgentRole } from '@steppe/certificates/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import * as v from 'valibot';
import { failure } from '../errors.js';
import { printable, type AgentApi } from './agent-api.js';
import { callPatiently } from './enroll.js';

/** A server's API, with a management token. */
export interface Administration {
  readonly api: Required<AgentApi>;
  readonly token: string;
  readonly clock: Clock;
}

const JOIN_TOKEN_REPLY = v.object({ Token: v.string() });

/** Makes the token the region's first one, unless an earlier run has done that. @throws SETUP_FAILED */
export async function bootstrapAcls({ api, token, clock }: Administration): Promise<void> {
  const reply = await callPatiently(api, '/v1/acl/bootstrap', { body: { BootstrapSecret: token }, clock });
  if (reply.status === 200) return;
  if ((await callPatiently(api, '/v1/acl/token/self', { token, clock })).status === 200) return;
  throw failure(
    `The ACL system could not be bootstrapped: ${printable(reply.body)}\nIf somebody else has bootstrapped it, they control this cluster and can have its keys: stop the agent, delete its configuration, keys and data, and start over.`,
  );
}

/** @throws SETUP_FAILED */
export async function createJoinToken(
  { api, token, clock }: Administration,
  role: AgentRole,
  ttl: string,
): Promise<string> {
  const body = { Role: role, TTL: ttl, Description: 'created by steppe init' };
  const reply = await callPatiently(api, '/v1/join-tokens', { body, token, clock });
  const text = tryDecodeJson(JOIN_TOKEN_REPLY, reply.body)?.Token;
  if (text === undefined) {
    throw failure(`The server has created no join token: ${printable(reply.body)}`);
  }
  return text;
}
