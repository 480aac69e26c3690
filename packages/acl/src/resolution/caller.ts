import type { AclToken } from '@steppe/domain';
import { Secret } from '@steppe/values';
import { ZERO_TIME_NS } from '@steppe/values/internal';
import type { Acl } from '../decision/acl.js';
import { DISABLED_ACL } from '../decision/special-acls.js';
import type { WorkloadIdentity } from './workload-identity.js';

/** The identity and rights of the caller that presented a secret, as of the moment it was resolved. */
export interface ResolvedCaller {
  readonly acl: Acl;
  /** A stored token or a pseudo-token; `undefined` for a node or a task. Shared, so never modify it. */
  readonly token: AclToken | undefined;
  /** Set for a node that presented its own secret. */
  readonly nodeId: string | undefined;
  /** Set for a running task that presented its signed token. */
  readonly workload: WorkloadIdentity | undefined;
  /** Public id: a UUID, `anonymous`, `leader` or `acls-disabled`; empty for a node or a task. */
  readonly accessorId: string;
  readonly name: string;
  /** Unix milliseconds after which the secret is no longer valid; `undefined` if it never expires. */
  readonly expiresAtMs: number | undefined;
}

const pseudoToken = (accessorId: string, name: string, type: string, policies: readonly string[]): AclToken => ({
  accessorId,
  secretId: new Secret(''),
  name,
  type,
  policies,
  roles: [],
  isGlobal: false,
  hash: '',
  createTimeNs: ZERO_TIME_NS,
  expirationTimeNs: undefined,
  expirationTtlNs: 0n,
  createIndex: 0,
  modifyIndex: 0,
});

/** Has the rights of the policy named `anonymous`. */
export const ANONYMOUS_TOKEN = pseudoToken('anonymous', 'Anonymous Token', 'client', ['anonymous']);
/** Used by the leader for its calls to other regions. */
export const LEADER_TOKEN = pseudoToken('leader', 'Leader Token', 'management', []);
/** Used for every caller while ACLs are off. */
export const ACLS_DISABLED_TOKEN = pseudoToken('acls-disabled', 'ACLs disabled token', 'client', []);

const NOBODY: Omit<ResolvedCaller, 'acl'> = {
  token: undefined,
  nodeId: undefined,
  workload: undefined,
  accessorId: '',
  name: '',
  expiresAtMs: undefined,
};

export function callerOfToken(token: AclToken, acl: Acl): ResolvedCaller {
  const { accessorId, name, expirationTimeNs } = token;
  const expiresAtMs = expirationTimeNs === undefined ? undefined : Number(expirationTimeNs) / 1e6;
  return { ...NOBODY, acl, token, accessorId, name, expiresAtMs };
}

export function callerOfNode(nodeId: string, acl: Acl): ResolvedCaller {
  return { ...NOBODY, acl, nodeId };
}

export function callerOfWorkload(workload: WorkloadIdentity, acl: Acl): ResolvedCaller {
  return { ...NOBODY, acl, workload };
}

export const DISABLED_CALLER: ResolvedCaller = callerOfToken(ACLS_DISABLED_TOKEN, DISABLED_ACL);

/** The name of a caller in logs: `token:<accessor>`, `alloc:<id>` or `client:<node>`, never the secret. */
export function callerLabel({ token, nodeId, workload, accessorId }: ResolvedCaller): string {
  if (workload !== undefined) return `alloc:${workload.allocationId}`;
  return token === undefined ? `client:${nodeId ?? ''}` : `token:${accessorId}`;
}
