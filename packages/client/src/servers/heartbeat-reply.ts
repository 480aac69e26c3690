import type { HeartbeatReply } from '@steppe/domain';
import type { RegionStamp } from '@steppe/domain/internal';
import { isServerAddress } from './server-address.js';
import { clientError } from '../errors.js';

/** Longest delay that a timer supports. */
const MAX_TTL_MS = 2 ** 31 - 1;

/**
 * Validates a reply before the node relies on it, and drops servers with invalid addresses.
 * @throws CLIENT_REPLY_INVALID naming the field and its value
 */
export function checkHeartbeatReply(server: string, reply: HeartbeatReply): HeartbeatReply {
  const { firstHeartbeatWithinMs = 0, heartbeatTtlMs, nodeCount, region, servers } = reply;
  const check = (field: keyof HeartbeatReply, holds: boolean): void => {
    if (holds) return;
    throw clientError(
      { code: 'CLIENT_REPLY_INVALID', server, field },
      `reply of server ${server} has an invalid ${field}: ${JSON.stringify(reply[field])}`,
    );
  };
  check('heartbeatTtlMs', Number.isFinite(heartbeatTtlMs) && heartbeatTtlMs >= 1 && heartbeatTtlMs <= MAX_TTL_MS);
  check('firstHeartbeatWithinMs', firstHeartbeatWithinMs >= 0 && firstHeartbeatWithinMs <= MAX_TTL_MS);
  check('nodeCount', Number.isSafeInteger(nodeCount) && nodeCount >= 0);
  check('servers', Array.isArray(servers));
  check('region', region === undefined || isStamp(region));
  // One invalid address must not make the other servers unusable.
  return { ...reply, servers: servers.filter(isServerAddress) };
}

const isStamp = ({ id, epoch, index }: RegionStamp): boolean =>
  typeof id === 'string' && typeof epoch === 'string' && Number.isSafeInteger(index);
