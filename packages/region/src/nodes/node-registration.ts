import { NODE_POOL_WIRE, type Evaluation, type Node, type NodeRegistration } from '@steppe/domain';
import { hasDiskPressure } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { StateReader, StateTransaction } from '@steppe/state';
import { NODE_POOLS, NODES } from '@steppe/state/internal';
import { SteppeError, type Secret } from '@steppe/values';
import { hasNodePool } from '../jobs/node-pools.js';
import { evaluationsOfNode, nodeUpdateContext } from './node-evaluations.js';
import { clusterEvent, putNode, type NodeEventInput } from './node-events.js';
import { affectsFeasibility, computedClass } from './node-feasibility.js';
import { whyOutdated } from './outdated-nodes.js';
import { withoutRestartNotice } from './planned-restarts.js';
import { registeredNode } from './registered-node.js';

interface AcceptedRegistration {
  readonly registration: NodeRegistration;
  /** The fields that record how the node was admitted. */
  readonly admitted: Pick<Node, 'identitySigningKeyId' | 'introducedAs' | 'admission'> | undefined;
  /** Whether the node's pool is created if it does not exist. */
  readonly createsNodePool: boolean;
}

/** The pool that contains all nodes, which nodes cannot register in. */
const ALL_POOLS = 'all';

/** @throws NODE_REGISTRATION_INVALID if a required field is missing, or if the agent of a new node is too old */
export function validateRegistration(reader: StateReader, node: NodeRegistration, secret: Secret): void {
  if (node.id === '') throw missing('node ID');
  if (node.datacenter === '') throw missing('datacenter');
  if (node.name === '') throw missing('node name');
  if (Object.keys(node.attributes).length === 0) throw missing('attributes');
  if (secret.isEmpty) throw missing('node secret ID');
  if (node.nodePool === ALL_POOLS) throw invalid(`node is not allowed to register in node pool "${ALL_POOLS}"`);
  const outdated = whyOutdated(node);
  if (outdated !== undefined && reader.get(NODES, node.id) === undefined) throw invalid(outdated);
}

/**
 * Stores a node that registers.
 * @returns evaluations if a ready node has changed in a way that affects placements
 */
export function putRegistration(
  tx: StateTransaction,
  { registration, admitted, createsNodePool }: AcceptedRegistration,
  deps: { readonly clock: Clock; readonly random: Random },
): readonly Evaluation[] {
  const known = tx.get(NODES, registration.id);
  const nowMs = deps.clock.now();
  const node = {
    ...registeredNode(tx, registration, known),
    ...admitted,
    statusDescription: withoutRestartNotice(known?.statusDescription ?? ''),
    statusUpdatedAt: Math.floor(nowMs / 1_000),
    computedClass: computedClass(registration),
  };
  const hadPool = hasNodePool(tx, node.nodePool);
  if (!hadPool && createsNodePool) tx.put(NODE_POOLS, { ...NODE_POOL_WIRE.empty, name: node.nodePool });
  putNode(node, known === undefined ? firstEvent(hadPool || createsNodePool) : changeEvent(known, node), { tx, nowMs });
  const affectsPlacements = known?.status === 'ready' && affectsFeasibility(known, node);
  return affectsPlacements ? evaluationsOfNode(tx, node, nodeUpdateContext(deps)) : [];
}

const firstEvent = (hasPool: boolean): NodeEventInput =>
  clusterEvent(hasPool ? 'Node registered' : 'Node registered but waiting for node pool to be created');

/** Only the end of disk pressure needs an event here. The event for its start comes from the status description. */
const changeEvent = (before: Node, after: Node): NodeEventInput | undefined =>
  hasDiskPressure(before) && !hasDiskPressure(after) ? clusterEvent('Disk pressure has ended') : undefined;

const invalid = (message: string): SteppeError => new SteppeError({ code: 'NODE_REGISTRATION_INVALID' }, message);

const missing = (field: string): SteppeError => invalid(`missing ${field} for client registration`);
