import type { Node } from '@steppe/domain';
import { isAhead } from '@steppe/runtime/internal';
import type { StateReader, StateTransaction } from '@steppe/state';
import { FORMER_NODES, NODE_SECRETS, NODES, staticVolumesOf } from '@steppe/state/internal';
import { returnsEligible } from '../departed-nodes.js';

/** How long a collected node may return. No token or identity counts for longer, so purges can then be forgotten too. */
export const FORMER_NODE_RETENTION_MS = 90 * 86_400_000;

interface Removal {
  readonly isPurge: boolean;
  readonly nowMs: number;
}

/** Deletes a node, and records whether it may return. */
export function removeNode(tx: StateTransaction, node: Node, { isPurge, nowMs }: Removal): void {
  const { id: nodeId, name, nodePool, schedulingEligibility, admission } = node;
  const { digest = '', certificateKeys = [] } = tx.get(NODE_SECRETS, nodeId) ?? {};
  const earlier = tx.get(FORMER_NODES, nodeId);
  tx.put(FORMER_NODES, {
    nodeId,
    name,
    nodePool,
    schedulingEligibility: returnsEligible(node) ? 'eligible' : schedulingEligibility,
    introducedAs: node.introducedAs ?? earlier?.introducedAs ?? '',
    ...(isPurge ? { digest: '', purgedDigest: digest } : { digest }),
    ...(admission && { admission }),
    certificateKeys,
    staticVolumes: staticVolumesOf(node),
    leftAtMs: nowMs,
    purgedAtMs: isPurge ? nowMs : (earlier?.purgedAtMs ?? 0),
  });
  tx.delete(NODES, nodeId);
  tx.delete(NODE_SECRETS, nodeId);
  forgetOldest(tx, nowMs);
}

/** Withdraws the right of a collected node to return. @returns whether there was such a node */
export function purgeCollectedNode(tx: StateTransaction, nodeId: string, nowMs: number): boolean {
  const former = tx.get(FORMER_NODES, nodeId);
  if (former === undefined || former.digest === '') return false;
  tx.put(FORMER_NODES, { ...former, digest: '', purgedDigest: former.digest, leftAtMs: nowMs, purgedAtMs: nowMs });
  return true;
}

/** The eligibility with which a collected node returns; `undefined` for a new or purged one. */
export function formerEligibility(reader: StateReader, nodeId: string): Node['schedulingEligibility'] | undefined {
  const former = reader.get(FORMER_NODES, nodeId);
  return former?.digest === '' ? undefined : former?.schedulingEligibility || undefined;
}

/** When a token was issued, by the clock and by the index of the state. */
interface Issue {
  readonly issuedAtMs: number;
  readonly index?: number;
}

/** Whether a token is newer than an event. Times also hold across a restore, so indexes decide only if one is wrong. */
export const isIssuedAfter = (
  { issuedAtMs, index }: Issue,
  event: { readonly atMs: number; readonly index: number },
  nowMs: number,
): boolean =>
  index !== undefined && isAhead(Math.max(issuedAtMs, event.atMs), nowMs)
    ? index >= event.index
    : issuedAtMs > event.atMs;

/** Whether a token is newer than every purge of a node with this ID or name. */
export function followsPurges(
  reader: StateReader,
  { id, name }: Pick<Node, 'id' | 'name'>,
  token: Issue,
  nowMs: number,
): boolean {
  return [reader.get(FORMER_NODES, id), ...reader.find(FORMER_NODES, 'purgedName', name)].every(
    (former) =>
      !former?.purgedAtMs || isIssuedAfter(token, { atMs: former.purgedAtMs, index: former.modifyIndex }, nowMs),
  );
}

/** Each new record displaces an expired one, which bounds the table without a sweep. */
function forgetOldest(tx: StateTransaction, nowMs: number): void {
  const [oldest] = tx.ordered(FORMER_NODES, 'left');
  if (oldest !== undefined && nowMs - oldest.leftAtMs > FORMER_NODE_RETENTION_MS)
    tx.delete(FORMER_NODES, oldest.nodeId);
}
