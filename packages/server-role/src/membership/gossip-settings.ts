import type { AgentConfig } from '@steppe/config';
import { isJoinQuery } from '@steppe/config/internal';
import {
  LAN_TIMING,
  LOCAL_TIMING,
  SERVER_TIMING,
  WAN_TIMING,
  type MemberlistTiming,
  type RetryJoinerOptions,
} from '@steppe/gossip';

const { deadNodeReclaimMs } = SERVER_TIMING;
const PROFILES: Readonly<Record<string, MemberlistTiming>> = {
  server: SERVER_TIMING,
  lan: { ...LAN_TIMING, deadNodeReclaimMs },
  wan: { ...WAN_TIMING, deadNodeReclaimMs },
  local: LOCAL_TIMING,
};

/** Timers of the profile in `server.gossip_profile`, whose name the configuration has validated. */
export function gossipTiming(profile: string): MemberlistTiming {
  return PROFILES[profile] ?? SERVER_TIMING;
}

/** The servers to join, from the `server_join` block or the older settings, which are mutually exclusive. */
export function joinSettings(server: AgentConfig['server']): RetryJoinerOptions {
  const { serverJoin } = server;
  if (server.startJoin.length + server.retryJoin.length === 0)
    return { ...serverJoin, startJoin: addressesIn(serverJoin.startJoin) };
  return {
    startJoin: addressesIn(server.startJoin),
    retryJoin: server.retryJoin,
    retryMax: server.retryMax,
    retryIntervalMs: server.retryIntervalMs || serverJoin.retryIntervalMs,
  };
}

/** Only `retry_join` looks servers up. The configuration warns about such an entry elsewhere. */
const addressesIn = (entries: readonly string[]): readonly string[] => entries.filter((entry) => !isJoinQuery(entry));
