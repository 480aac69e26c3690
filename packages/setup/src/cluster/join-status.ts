import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { callAgent, printable, type AgentApi } from './agent-api.js';
import { SERVERS, type Enrollment } from './enrollment-reply.js';

/** The leader's view of an agent. */
export interface JoinStatus {
  /** Public, so it tells regions apart but proves nothing. Empty if the region has none yet. */
  readonly regionId: string;
  /** Changes when the region is rebuilt. Empty unless its servers run etcd themselves. */
  readonly etcdClusterId: string;
  readonly servers: Enrollment['servers'];
  /** Empty if the region sees the agent. */
  readonly problem: string;
  readonly awaitsVote: boolean;
  readonly hasLostState: boolean;
}

/**
 * The reply to a status request. `unverified` means that there was no connection, or none with a trusted certificate.
 */
export type StatusReply =
  | ({ readonly kind: 'answered' } & JoinStatus)
  | { readonly kind: 'unverified' | 'unavailable'; readonly problem: string };

const ID = v.pipe(v.string(), v.regex(/^[\w-]{0,64}$/));
const REPLY = v.object({
  RegionID: ID,
  EtcdClusterID: ID,
  Servers: SERVERS,
  Problem: v.string(),
  AwaitsVote: v.optional(v.boolean(), false),
  HasLostState: v.optional(v.boolean(), false),
});

/** @param agentId - `undefined` for an agent that has never run */
export async function fetchJoinStatus(api: Required<AgentApi>, agentId: string | undefined): Promise<StatusReply> {
  const reply = await callAgent(api, `/v1/join/status/${encodeURIComponent(agentId ?? 'none')}`).catch(errorMessage);
  if (typeof reply === 'string') return { kind: 'unverified', problem: printable(reply) };
  const status = tryDecodeJson(REPLY, reply.body);
  if (status === undefined) return { kind: 'unavailable', problem: printable(reply.body) };
  const { RegionID: regionId, EtcdClusterID: etcdClusterId, Servers: servers, AwaitsVote: awaitsVote } = status;
  return {
    kind: 'answered',
    regionId,
    etcdClusterId,
    servers,
    awaitsVote,
    hasLostState: status.HasLostState,
    problem: printable(status.Problem),
  };
}
