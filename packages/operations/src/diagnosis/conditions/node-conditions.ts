import type { NodeListStub } from '@steppe/api';

/** Something that keeps a node from full service. */
export interface NodeCondition {
  readonly kind: 'unheard' | 'lost' | 'initializing' | 'draining' | 'ineligible' | 'notice' | 'driver';
  readonly cause: string;
  /** The name of the unhealthy driver. */
  readonly driver?: string;
  /** The driver's own description of its problem, which may contain secrets. */
  readonly output?: string;
}

/** A node chooses how many drivers it reports, and how long their names are. */
const MAX_DRIVERS = 16;
const MAX_DRIVER_NAME = 64;

export const isConnected = ({ Status }: NodeListStub): boolean => Status === 'ready' || Status === 'initializing';

/** Lists the conditions of a node, the most important first. The list is empty for a healthy node. */
export function nodeConditions(node: NodeListStub): readonly NodeCondition[] {
  const { Status, StatusDescription, Unheard, Drain, SchedulingEligibility, Drivers } = node;
  const conditions: NodeCondition[] = [];
  if (Unheard === true)
    conditions.push({ kind: 'unheard', cause: 'This leader has not heard from it, so its tasks may not be running' });
  // The other fields of a lost node are outdated.
  if (!isConnected(node))
    return [...conditions, { kind: 'lost', cause: `It is ${Status}: its heartbeats have stopped` }];

  if (Status === 'initializing' && StatusDescription !== '')
    conditions.push({ kind: 'initializing', cause: `It gets no allocations: ${StatusDescription}` });
  if (Drain) conditions.push({ kind: 'draining', cause: 'It is draining' });
  else if (SchedulingEligibility !== 'eligible')
    conditions.push({ kind: 'ineligible', cause: 'It is ineligible, and gets no new allocations' });
  // A ready node uses its status description to report problems such as disk pressure.
  if (Status === 'ready' && StatusDescription !== '') conditions.push({ kind: 'notice', cause: StatusDescription });

  const unhealthy = Object.entries(Drivers ?? {}).filter(([, { Detected, Healthy }]) => Detected && !Healthy);
  for (const [driver, { HealthDescription: output }] of unhealthy.slice(0, MAX_DRIVERS))
    conditions.push({
      kind: 'driver',
      cause: `Its driver ${driver.slice(0, MAX_DRIVER_NAME)} is unhealthy`,
      driver,
      output,
    });
  return conditions;
}
