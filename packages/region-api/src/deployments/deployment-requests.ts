import { jsonBody, type RequestTarget } from '@steppe/http';
import { decodedBody } from '@steppe/http/internal';
import { deploymentError } from './errors.js';
import {
  HEALTH_REQUEST,
  HEALTH_WIRE,
  PAUSE_REQUEST,
  PAUSE_WIRE,
  PROMOTE_REQUEST,
  PROMOTE_WIRE,
  UNBLOCK_REQUEST,
  UNBLOCK_WIRE,
} from './request-schemas.js';

export const PROMOTE_BODY = decodedBody(PROMOTE_REQUEST, decodePromote);
export const PAUSE_BODY = decodedBody(PAUSE_REQUEST, decodePause);
export const HEALTH_BODY = decodedBody(HEALTH_REQUEST, decodeHealth);
export const UNBLOCK_BODY = decodedBody(UNBLOCK_REQUEST, (body, target) =>
  assertSame(UNBLOCK_WIRE.decode(jsonBody(body), 'Request').id, target),
);

/** Decodes the groups to promote, which may be none. @throws DEPLOYMENT_REFUSED */
function decodePromote(body: Buffer, target: RequestTarget): { readonly groups: readonly string[] | 'all' } {
  const { all, groups, id: named } = PROMOTE_WIRE.decode(jsonBody(body), 'Request');
  assertSame(named, target);
  return { groups: all ? 'all' : groups };
}

/** Returns whether to pause or to resume. @throws DEPLOYMENT_REFUSED */
function decodePause(body: Buffer, target: RequestTarget): boolean {
  const { isPaused, id: named } = PAUSE_WIRE.decode(jsonBody(body), 'Request');
  assertSame(named, target);
  return isPaused;
}

/** Decodes the ids of healthy and unhealthy allocations. @throws DEPLOYMENT_REFUSED */
function decodeHealth(body: Buffer, target: RequestTarget) {
  const { healthy, unhealthy, id: named } = HEALTH_WIRE.decode(jsonBody(body), 'Request');
  assertSame(named, target);
  if (healthy.length + unhealthy.length === 0) {
    throw deploymentError('DEPLOYMENT_REFUSED', 'must specify at least one healthy/unhealthy allocation ID');
  }
  return { healthy, unhealthy };
}

/** The body must repeat the id of the path. */
function assertSame(named: string, target: RequestTarget): void {
  if (named === '') throw deploymentError('DEPLOYMENT_REFUSED', 'DeploymentID must be specified');
  if (named.toLowerCase() !== target.path['id']?.toLowerCase())
    throw deploymentError('DEPLOYMENT_REFUSED', 'Deployment ID does not match');
}
