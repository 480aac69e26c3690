import type { Node } from '@steppe/domain';
import type { StateTransaction } from '@steppe/state';
import { NODES } from '@steppe/state/internal';

/** Maximum number of events kept per node. */
const MAX_EVENTS = 10;

/** The transaction that writes an event, and the current time in Unix milliseconds. */
interface EventContext {
  readonly tx: StateTransaction;
  readonly nowMs: number;
}

/** An event of a node, without its index and time. */
export interface NodeEventInput {
  readonly message: string;
  readonly subsystem: 'Cluster' | 'Drain' | 'Scheduler';
  readonly details?: Readonly<Record<string, string>>;
}

export const clusterEvent = (message: string): NodeEventInput => ({ message, subsystem: 'Cluster' });

/** Writes a changed node with its new event, if there is one. */
export function putNode(node: Node, event: NodeEventInput | undefined, { tx, nowMs }: EventContext): void {
  const events =
    event === undefined
      ? node.events
      : [...node.events, { details: {}, ...event, timestampMs: nowMs, createIndex: tx.index }];
  tx.put(NODES, { ...node, events: events.slice(-MAX_EVENTS) });
}
