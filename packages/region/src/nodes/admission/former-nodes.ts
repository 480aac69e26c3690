import type { Node } from '@steppe/domain';
import { NODE_SECRETS, NODES, type StateReader, type StateTransaction } from '@steppe/state';
import { FORMER_NODES, staticVolumesOf } from '@steppe/state/internal';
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

/** When a node with this ID or name was last purged, Unix milliseconds; 0 if none was. */
export function lastPurgeMs(reader: StateReader, { id, name }: Pick<Node, 'id' | 'name'>): number {
  let latest = reader.get(FORMER_NODES, id)?.purgedAtMs ?? 0;
  for (const { purgedAtMs } of reader.find(FORMER_NODES, 'purgedName', name)) latest = Math.max(latest, purgedAtMs);
  return latest;
}

/** Each new record displaces an expired one, which bounds the table without a sweep. */
function forgetOldest(tx: StateTransaction, nowMs: number): void {
  const [oldest] = tx.ordered(FORMER_NODES, 'left');
  if (oldest !== undefined && nowMs - oldest.leftAtMs > FORMER_NODE_RETENTION_MS)
    tx.delete(FORMER_NODES, oldest.nodeId);
}
