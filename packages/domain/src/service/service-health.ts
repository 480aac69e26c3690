import type { Node } from '../node/node.js';
import type { StoredService } from './stored-service.js';

/** The worst state of the checks of an instance, or `unreachable` while the servers have no news of its node. */
type ServiceHealth = NonNullable<StoredService['health']> | 'unreachable';

type NodeContact = Pick<Node, 'status' | 'lastMissedHeartbeatIndex' | 'lastAllocUpdateIndex'>;

/** A node that has missed heartbeats is `initializing` until it has reported its allocations again. */
const isInContact = ({ status, lastMissedHeartbeatIndex = 0, lastAllocUpdateIndex = 0 }: NodeContact): boolean =>
  status === 'ready' ||
  (status === 'initializing' && (lastMissedHeartbeatIndex === 0 || lastAllocUpdateIndex > lastMissedHeartbeatIndex));

/** @param node - `undefined` if it was deleted */
export function serviceHealth(
  { health, consul }: Pick<StoredService, 'health' | 'consul'>,
  node: NodeContact | undefined,
): ServiceHealth {
  if (node === undefined || !isInContact(node)) return 'unreachable';
  // Old stored rows have only the status of services with the provider `consul`.
  return health ?? (consul?.status === 'critical' || consul?.status === 'warning' ? consul.status : 'passing');
}

/** Whether an instance should get traffic. As in Consul's DNS, a warning does not take it out of service. */
export const isHealthyService = (health: string): boolean => health === 'passing' || health === 'warning';

/** No other check of the provider `nomad` warns. */
const isSlow = ({ health, consul }: StoredService): boolean => health === 'warning' && consul === undefined;

/**
 * Leaves out the instances of an app whose checks keep timing out, unless they are the majority, whose traffic the others could
 * not take. @param healthy - the healthy instances of one service
 */
export function withoutSpared(healthy: readonly StoredService[]): readonly StoredService[] {
  const quick = healthy.filter((row) => !isSlow(row));
  return 2 * quick.length >= healthy.length ? quick : healthy;
}
