import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import type { Serf, SerfJoinOptions } from '../serf/serf.js';
import type { GossipAddress } from '../transport/transport.js';
import { parseJoinAddress } from './join-address.js';
import type { JoinResult } from './membership.js';
import type { Resolver } from './resolver.js';
import { systemResolver } from './resolver.js';

/** Often given by mistake. */
const RPC_PORT = 4647;

/** Joins all addresses of the hosts, each given as `host` or `host:port`. */
export async function joinHosts(
  serf: Serf,
  hosts: readonly string[],
  options: SerfJoinOptions,
  resolver: Resolver = systemResolver,
): Promise<JoinResult> {
  const errors: string[] = [];
  const resolve = async (text: string): Promise<readonly GossipAddress[]> => {
    // The default is this member's own port, because the members of a pool usually use the same one.
    const address = parseJoinAddress(text, serf.local().port);
    try {
      if (typeof address === 'string') throw new Error(address);
      return (await resolver(address.host)).map((host) => ({ host, port: address.port }));
    } catch (error) {
      errors.push(`failed to resolve ${text}: ${errorMessage(error)}`);
      return [];
    }
  };
  const found = await Promise.all(hosts.map(resolve));
  const { joined, failures } = await serf.join(found.flat(), options);
  for (const { address, error } of failures) {
    const hint = address.port === RPC_PORT ? ' (4647 is the RPC port of servers; gossip listens on 4648)' : '';
    errors.push(`failed to join ${joinHostPort(address.host, address.port)}: ${errorMessage(error)}${hint}`);
  }
  return { joined, errors };
}
