// The writes that change a node's status. Most of them return the evaluations that the change requires.
import type { Evaluation, Node, NodeStatus } from '@steppe/domain';
import { isUnheard } from '@steppe/domain/internal';
import type { Clock, Logger, Random } from '@steppe/runtime';
import type { StateStore, StateTransaction } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { touchServicesOfNode } from '../services/node-services.js';
import { evaluationsOfNode, nodeUpdateContext } from './node-evaluations.js';
import { clusterEvent, putNode } from './node-events.js';
import { withoutCopyNotice } from './node-holders.js';
import { mayReconnect, needsEvaluations, nextStatus } from './node-status.js';
import { PAUSE_NOTICE, restartNoticeOf, withoutRestartNotice } from './planned-restarts.js';

export interface StatusDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface ReportedStatus {
  readonly nodeId: string;
  readonly status: NodeStatus;
  readonly description: string;
}

interface StatusChange {
  readonly status: NodeStatus;
  /** The message of the node event. If it is empty, no event is written. */
  readonly message: string;
}

/** Stores the status that a node has reported in a heartbeat. */
export function putReportedStatus(
  tx: StateTransaction,
  { nodeId, status, description }: ReportedStatus,
  deps: StatusDeps,
): readonly Evaluation[] {
  const before = tx.get(NODES, nodeId);
  if (before === undefined) return [];
  const next = nextStatus(tx, before, status);
  const isBack = before.status === 'down' && next === 'ready';
  const newDescription = description === before.statusDescription ? '' : description;
  const message = isBack ? 'Node reregistered by heartbeat' : newDescription;
  return putStatus(tx, { ...before, statusDescription: description }, { status: next, message }, deps);
}

/** Marks a node as down, or as disconnected while one of its allocations may still reconnect. */
export function putMissedHeartbeat(tx: StateTransaction, nodeId: string, deps: StatusDeps): readonly Evaluation[] {
  const before = tx.get(NODES, nodeId);
  if (before === undefined) return [];
  const status = mayReconnect(tx, nodeId, deps.clock.now()) ? 'disconnected' : 'down';
  if (status === before.status) return [];
  const statusDescription = isUnheard(before) ? '' : withoutRestartNotice(withoutCopyNotice(before.statusDescription));
  const missed = { ...before, statusDescription, lastMissedHeartbeatIndex: tx.index };
  return putStatus(tx, missed, { status, message: 'Node heartbeat missed' }, deps);
}

/**
 * Marks a ready node as initializing while its agent restarts. The node keeps its allocations and their traffic, but
 * gets no new allocations, because it could not start them.
 */
export function putAwaitingRestart(tx: StateTransaction, nodeId: string, deps: StatusDeps): void {
  const before = tx.get(NODES, nodeId);
  if (before?.status !== 'ready') return;
  const activity = restartNoticeOf(before) === PAUSE_NOTICE ? 'finish its heap snapshot' : 'restart';
  putStatus(tx, before, { status: 'initializing', message: `Waiting for the agent to ${activity}` }, deps);
}

/**
 * Wakes the readers of a node's services if its status has changed, because their health depends on it.
 * @param before - the node as it was before the write
 */
export function announceServices(before: Node, { state, logger }: StatusDeps): void {
  if (before.status === state.snapshot().get(NODES, before.id)?.status) return;
  touchServicesOfNode(state, before.id).catch((error: unknown) => {
    logger.warn('failed to announce the health of services', { node_id: before.id, error: errorMessage(error) });
  });
}

function putStatus(
  tx: StateTransaction,
  before: Node,
  { status, message }: StatusChange,
  deps: StatusDeps,
): readonly Evaluation[] {
  const nowMs = deps.clock.now();
  const node = { ...before, status, statusUpdatedAt: Math.floor(nowMs / 1_000) };
  putNode(node, message === '' ? undefined : clusterEvent(message), { tx, nowMs });
  return needsEvaluations(before.status, status) ? evaluationsOfNode(tx, node, nodeUpdateContext(deps)) : [];
}
