import { flag, text, textList, wireSchema } from '@steppe/domain';
import { jsonBody } from '@steppe/http';
import { accepted, called } from '@steppe/http/schema';
import { regionError } from '@steppe/region';

const ID = 'DeploymentID';

const PROMOTE_WIRE = wireSchema({ id: text(ID), all: flag('All'), groups: textList('Groups') });
export const PROMOTE_REQUEST = accepted(PROMOTE_WIRE, called('DeploymentPromoteRequest', ID));

/** Decodes the groups to promote; none if the body names none. @throws DEPLOYMENT_REFUSED */
export function decodePromote(body: Buffer, id: string): { readonly groups: readonly string[] | 'all' } {
  const { all, groups, id: named } = PROMOTE_WIRE.decode(jsonBody(body), 'Request');
  demandSame(named, id);
  return { groups: all ? 'all' : groups };
}

const PAUSE_WIRE = wireSchema({ id: text(ID), isPaused: flag('Pause') });
export const PAUSE_REQUEST = accepted(PAUSE_WIRE, called('DeploymentPauseRequest', ID));

/** Returns whether to pause or to resume. @throws DEPLOYMENT_REFUSED */
export function decodePause(body: Buffer, id: string): boolean {
  const { isPaused, id: named } = PAUSE_WIRE.decode(jsonBody(body), 'Request');
  demandSame(named, id);
  return isPaused;
}

const HEALTH_WIRE = wireSchema({
  id: text(ID),
  healthy: textList('HealthyAllocationIDs'),
  unhealthy: textList('UnhealthyAllocationIDs'),
});
export const HEALTH_REQUEST = accepted(HEALTH_WIRE, called('DeploymentAllocHealthRequest', ID));

/** Decodes the ids of healthy and unhealthy allocations. @throws DEPLOYMENT_REFUSED */
export function decodeHealth(body: Buffer, id: string) {
  const { healthy, unhealthy, id: named } = HEALTH_WIRE.decode(jsonBody(body), 'Request');
  demandSame(named, id);
  if (healthy.length + unhealthy.length === 0) {
    throw regionError('DEPLOYMENT_REFUSED', 'must specify at least one healthy/unhealthy allocation ID');
  }
  return { healthy, unhealthy };
}

const UNBLOCK_WIRE = wireSchema({ id: text(ID) });
export const UNBLOCK_REQUEST = accepted(UNBLOCK_WIRE, called('DeploymentUnblockRequest', ID));

/** @throws DEPLOYMENT_REFUSED */
export const demandUnblock = (body: Buffer, id: string): void =>
  demandSame(UNBLOCK_WIRE.decode(jsonBody(body), 'Request').id, id);

/** The body must repeat the id of the path. */
function demandSame(named: string, id: string): void {
  if (named === '') throw regionError('DEPLOYMENT_REFUSED', 'DeploymentID must be specified');
  if (named.toLowerCase() !== id) throw regionError('DEPLOYMENT_REFUSED', 'Deployment ID does not match');
}
