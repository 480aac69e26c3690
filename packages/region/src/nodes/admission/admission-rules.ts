import type { Node, NodeRegistration } from '@steppe/domain';
import { isSameDigest } from '@steppe/domain/internal';
import { CLOCK_LEEWAY_MS } from '@steppe/region-client/internal';
import type { StateReader } from '@steppe/state';
import { FORMER_NODES, JOIN_TOKENS, NODE_EVICTIONS, NODE_SECRETS, NODES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { followsPurges, FORMER_NODE_RETENTION_MS, isIssuedAfter } from './former-nodes.js';
import type { JwtFault, NodeClaims } from './node-jwts.js';

type Placement = Partial<Pick<NodeRegistration, 'nodeClass' | 'datacenter'>>;

/** A node that registers, and what its JWTs have proved. */
export interface Applicant {
  readonly node: Pick<NodeRegistration, 'id' | 'name' | 'nodePool'> & Placement;
  /** The digest of the node's secret. */
  readonly digest: string;
  readonly isOfServer?: boolean;
  readonly token?: NodeClaims | JwtFault | undefined;
  readonly identity?: NodeClaims | JwtFault | undefined;
}

/** Why a node has not been introduced. */
export interface Violation {
  /** `missing` and `outdated` tokens are tolerated under `warn`. The others are mistakes in the node's set-up. */
  readonly kind: 'missing' | 'outdated' | 'invalid' | 'mismatch';
  readonly cause: string;
}

const FAULTS: Readonly<Record<JwtFault, Violation>> = {
  malformed: { kind: 'invalid', cause: 'its introduction token is not a JWT' },
  invalid: { kind: 'invalid', cause: 'its token is not a valid introduction token of this region' },
  expired: { kind: 'outdated', cause: 'its introduction token has expired' },
  foreign: { kind: 'outdated', cause: 'its introduction token was signed with a key that this region does not have' },
};

/** The pool in which the node is registered, or was until it was garbage-collected; `undefined` if it is a stranger. */
export function admittedPool(reader: StateReader, { node, digest }: Applicant, nowMs: number): string | undefined {
  const current = reader.get(NODE_SECRETS, node.id);
  if (current !== undefined) {
    // A node replaces its own row if that is unreadable.
    return isSameDigest(current.digest, digest) ? (reader.get(NODES, node.id)?.nodePool ?? node.nodePool) : undefined;
  }
  const former = reader.get(FORMER_NODES, node.id);
  if (former === undefined || former.digest === '' || nowMs - former.leftAtMs > FORMER_NODE_RETENTION_MS)
    return undefined;
  return isSameDigest(former.digest, digest) ? former.nodePool : undefined;
}

/** Why a node cannot have its ID, at any level of enforcement. Volumes and allocations belong to the ID. */
export function idRefusal(
  reader: StateReader,
  { node, digest, token, isOfServer }: Applicant,
  nowMs: number,
): string | undefined {
  if (reader.get(NODE_EVICTIONS, node.id) !== undefined)
    return 'the node was evicted, and its machine can only return with an empty state directory';
  const former = reader.get(FORMER_NODES, node.id);
  if (former === undefined || nowMs - former.leftAtMs > FORMER_NODE_RETENTION_MS) return undefined;
  if (isOfServer === true || reader.get(NODE_SECRETS, node.id) !== undefined) return undefined;
  const owner = former.digest || former.purgedDigest;
  if (owner ? isSameDigest(owner, digest) : node.name === former.name && node.nodePool === former.nodePool)
    return undefined;
  // The holder of a join token chooses the name, so only an operator's token can hand the ID over.
  const isHandedOver =
    typeof token === 'object' &&
    token.joinTokenId === undefined &&
    token.node === former.name &&
    token.nodePool === former.nodePool &&
    isIssuedAfter(token, { atMs: former.leftAtMs, index: former.modifyIndex }, nowMs);
  return isHandedOver
    ? undefined
    : `its ID belongs to a former node with another secret; it needs another ID, or a token from "steppe node intro create" for that node's name and pool`;
}

/** Builds the admission record of a node that is being registered. */
export function nextAdmission(reader: StateReader, applicant: Applicant, nowMs: number): Node['admission'] {
  const { node, token } = applicant;
  const stored = storedAdmission(reader, node.id);
  if (typeof token !== 'object') return stored;
  const { joinTokenId = '' } = token;
  const { nodeClass = '', datacenter = '' } = reader.get(JOIN_TOKENS, joinTokenId) ?? {};
  const isAdmitted =
    admittedPool(reader, applicant, nowMs) === node.nodePool && placementViolation(stored, node) === undefined;
  const terms = stored !== undefined && isAdmitted ? stored : { joinTokenId, nodeClass, datacenter };
  const used = new Set([stored?.joinTokenId ?? '', ...(stored?.otherJoinTokenIds ?? []), joinTokenId]);
  used.delete(terms.joinTokenId);
  return { ...terms, otherJoinTokenIds: [...used].filter((id) => reader.get(JOIN_TOKENS, id) !== undefined) };
}

const storedAdmission = (reader: StateReader, id: string): Node['admission'] =>
  (reader.get(NODES, id) ?? reader.get(FORMER_NODES, id))?.admission;

/** @returns `undefined` if the node may register with the pool, class and datacenter that it names */
export function violationOf(reader: StateReader, applicant: Applicant, nowMs: number): Violation | undefined {
  const { node } = applicant;
  const pool = admittedPool(reader, applicant, nowMs);
  const moved = placementViolation(storedAdmission(reader, node.id), node);
  if (moved === undefined && (pool === node.nodePool || hasNewerIdentity(reader, applicant))) return undefined;
  const violation = tokenViolation(reader, applicant, nowMs);
  if (violation === undefined) return undefined;
  if (pool === node.nodePool) return moved;
  const isPurged = reader.get(FORMER_NODES, node.id)?.digest === '';
  const stranger = isPurged ? 'the node was purged' : 'the node is new to the region';
  const situation = pool === undefined ? stranger : `the node was admitted to the pool ${goQuote(pool)}`;
  return { ...violation, cause: `${situation}, and ${violation.cause}` };
}

/** An identity counts only if the state is older than it, as after a restore. It never overrules a purge or a move. */
function hasNewerIdentity(reader: StateReader, { node, identity }: Applicant): boolean {
  if (typeof identity !== 'object' || identity.node !== node.id || identity.nodePool !== node.nodePool) return false;
  const registeredAtMs = (reader.get(NODES, node.id)?.statusUpdatedAt ?? 0) * 1_000;
  const leftAtMs = reader.get(FORMER_NODES, node.id)?.leftAtMs ?? 0;
  // The leeway also covers an identity that was signed while the purge was being written.
  return identity.issuedAtMs > Math.max(registeredAtMs, leftAtMs) + CLOCK_LEEWAY_MS;
}

function tokenViolation(reader: StateReader, { node, token }: Applicant, nowMs: number): Violation | undefined {
  if (token === undefined) return { kind: 'missing', cause: 'it has no introduction token' };
  if (typeof token === 'string') return FAULTS[token];
  if (token.node !== '' && token.node !== node.name) return mismatch('name', token.node, node.name);
  if (token.nodePool !== node.nodePool) return mismatch('pool', token.nodePool, node.nodePool);
  if (
    token.node === '' &&
    reader
      .rows(NODE_EVICTIONS)
      .some(
        (each) =>
          each.nodePool === token.nodePool &&
          !isIssuedAfter(token, { atMs: each.evictedAtMs, index: each.createIndex }, nowMs),
      )
  ) {
    return {
      kind: 'invalid',
      cause: 'its introduction token has no name, and is older than an eviction from its pool',
    };
  }
  if (followsPurges(reader, node, token, nowMs)) return joinTokenViolation(reader, node, token, nowMs);
  return { kind: 'outdated', cause: 'its introduction token is older than the purge of a node with its ID or name' };
}

function joinTokenViolation(
  reader: StateReader,
  node: Applicant['node'],
  { joinTokenId }: NodeClaims,
  nowMs: number,
): Violation | undefined {
  if (joinTokenId === undefined) return undefined;
  const joinToken = reader.get(JOIN_TOKENS, joinTokenId);
  // A join token is kept for longer than its introductions last, so only a restore loses it. Nobody could revoke it then.
  if (joinToken === undefined) return { kind: 'outdated', cause: `its join token ${joinTokenId} is unknown` };
  if (joinToken.revokedAtMs > 0) return { kind: 'invalid', cause: `its join token ${joinTokenId} was revoked` };
  const issue = { issuedAtMs: joinToken.createdAtMs, index: joinToken.createIndex };
  if (followsPurges(reader, node, issue, nowMs)) return placementViolation(joinToken, node);
  return {
    kind: 'outdated',
    cause: `its join token ${joinTokenId} is older than the purge of a node with its ID or name`,
  };
}

function placementViolation(
  fixed: Placement | undefined,
  { nodeClass = '', datacenter = '' }: Placement,
): Violation | undefined {
  if (fixed?.nodeClass && fixed.nodeClass !== nodeClass) return mismatch('class', fixed.nodeClass, nodeClass);
  if (fixed?.datacenter && fixed.datacenter !== datacenter) return mismatch('datacenter', fixed.datacenter, datacenter);
  return undefined;
}

const mismatch = (what: string, claimed: string, actual: string): Violation => ({
  kind: 'mismatch',
  cause: `its introduction token is for the ${what} ${goQuote(claimed)}, not ${goQuote(actual)}`,
});
