import type { Clock, Logger, Metrics } from '@steppe/runtime';
import type { BroadcastMessage } from '../wire/memberlist-message.js';
import type { Awareness } from './awareness.js';
import type { BroadcastOutcome } from './broadcast-queue.js';
import type { GuardedDelegate } from './guarded-delegate.js';
import type { NodeTable } from './node-table.js';

/** Queues a broadcast about one node, replacing any older one about it. */
type Announce = (message: BroadcastMessage, onDone?: (outcome: BroadcastOutcome) => void) => void;

/** Dependencies of the membership rules. */
export interface MembershipContext {
  readonly table: NodeTable;
  readonly awareness: Awareness;
  readonly delegate: GuardedDelegate;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly announce: Announce;
}
