import { jsonBody } from '@steppe/http';
import { regionError } from '@steppe/region';
import { HEALTH_WIRE, PAUSE_WIRE, PROMOTE_WIRE, UNBLOCK_WIRE } from './request-schemas.js';

/** Decodes the groups to promote, which may be none. @throws DEPLOYMENT_REFUSED */
export function decodePromote(body: Buffer, id: string): { readonly groups: readonly string[] | 'all' } {
  const { all, groups, id: named } = PROMOTE_WIRE.decode(jsonBody(body), 'Request');
  assertSame(named, id);
  return { groups: all ? 'all' : groups };
}

/** Returns whether to pause or to resume. @throws DEPLOYMENT_REFUSED */
export function decodePause(body: Buffer, id: string): boolean {
  const { isPaused, id: named } = PAUSE_WIRE.decode(jsonBody(body), 'Request');
  assertSame(named, id);
  return isPaused;
}

/** Decodes the ids of healthy and unhealthy allocations. @throws DEPLOYMENT_REFUSED */
export function decodeHealth(body: Buffer, id: string) {
  const { healthy, unhealthy, id: named } = HEALTH_WIRE.decode(jsonBody(body), 'Request');
  assertSame(named, id);
  if (healthy.length + unhealthy.length === 0) {
    throw regionError('DEPLOYMENT_REFUSED', 'must specify at least one healthy/unhealthy allocation ID');
  }
  return { healthy, unhealthy };
}

/** @throws DEPLOYMENT_REFUSED */
export const assertUnblock = (body: Buffer, id: string): void =>
  assertSame(UNBLOCK_WIRE.decode(jsonBody(body), 'Request').id, id);

/** The body must repeat the id of the path. */
function assertSame(named: string, id: string): void {
  if (named === '') throw regionError('DEPLOYMENT_REFUSED', 'DeploymentID must be specified');
  if (named.toLowerCase() !== id) throw regionError('DEPLOYMENT_REFUSED', 'Deployment ID does not match');
}
