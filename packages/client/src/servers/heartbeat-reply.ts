import type { HeartbeatReply } from '@steppe/domain';
import * as v from 'valibot';
import { isServerAddress } from './server-address.js';
import { clientError } from '../errors.js';

/** Longest delay that a timer supports. */
const MAX_TTL_MS = 2 ** 31 - 1;

const delay = (minMs: number): v.GenericSchema<number> => v.pipe(v.number(), v.minValue(minMs), v.maxValue(MAX_TTL_MS));
const INTEGER = v.pipe(v.number(), v.safeInteger());
const HISTORY = v.object({ index: INTEGER, terms: v.array(v.object({ id: v.string(), start: INTEGER })) });

/** The fields that the node relies on. */
const CHECKED = v.object({
  heartbeatTtlMs: delay(1),
  firstHeartbeatWithinMs: v.nullish(delay(0)),
  nodeCount: v.pipe(INTEGER, v.minValue(0)),
  servers: v.array(v.unknown()),
  outerServers: v.optional(v.record(v.string(), v.unknown())),
  region: v.optional(v.object({ id: v.string(), epoch: v.string(), index: INTEGER, history: v.optional(HISTORY) })),
});

/**
 * Validates a reply before the node relies on it, and drops servers with invalid addresses.
 * @throws CLIENT_REPLY_INVALID naming the field and its value
 */
export function checkHeartbeatReply(server: string, reply: HeartbeatReply): HeartbeatReply {
  const field = v.keyof(CHECKED).options.find((name) => !v.is(CHECKED.entries[name], reply[name]));
  if (field !== undefined) {
    throw clientError(
      { code: 'CLIENT_REPLY_INVALID', server, field },
      `reply of server ${server} has an invalid ${field}: ${JSON.stringify(reply[field])}`,
    );
  }
  // One invalid address must not make the other servers unusable.
  const outer = Object.entries(reply.outerServers ?? {}).filter(([, address]) => isServerAddress(address));
  return {
    ...reply,
    servers: reply.servers.filter(isServerAddress),
    ...(reply.outerServers && { outerServers: Object.fromEntries(outer) }),
  };
}
