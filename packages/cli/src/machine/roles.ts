import { INIT_FLAGS, JOIN_COMMAND } from '@steppe/setup/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { UsageError } from '../shared/command.js';
import type { MachineFacts } from './machine-facts.js';

const DEFAULT_HTTP_PORT = 4646;
const SERVER_FLAGS = ['rpc-port', 'serf-port', 'etcd-port', 'additional-dnsname', 'additional-ipaddress'] as const;
const FOUNDER_FLAGS = ['region', 'single', 'certificate-ttl'] as const;
const AGENT_FLAGS = ['name', 'datacenter', 'address', 'bind', 'outer-address', 'close-ports', 'http-port'] as const;
const PASSED_ON = [...AGENT_FLAGS, ...SERVER_FLAGS, ...FOUNDER_FLAGS];

export const ROLE_FLAGS = {
  name: INIT_FLAGS.name,
  datacenter: INIT_FLAGS.datacenter,
  bind: INIT_FLAGS.bind,
  'outer-address': {
    ...INIT_FLAGS['outer-address'],
    usage: 'address at which hosts outside its network reach it; default the one that ssh dials',
  },
  'close-ports': INIT_FLAGS['close-ports'],
  'http-port': INIT_FLAGS['http-port'],
  'rpc-port': INIT_FLAGS['rpc-port'],
  'serf-port': INIT_FLAGS['serf-port'],
  'etcd-port': INIT_FLAGS['etcd-port'],
  'additional-dnsname': INIT_FLAGS['additional-dnsname'],
  'additional-ipaddress': INIT_FLAGS['additional-ipaddress'],
  region: INIT_FLAGS.region,
  single: INIT_FLAGS.single,
  'certificate-ttl': INIT_FLAGS['certificate-ttl'],
  address: {
    ...INIT_FLAGS.address,
    usage:
      'address at which other machines reach it; default that of the SSH connection for the first server, or else one that a server reaches',
  },
  server: { kind: 'bool', usage: 'make it a server' },
  client: { kind: 'bool', usage: 'run tasks on it, even if it is a server' },
  'new-cluster': {
    kind: 'bool',
    usage: 'make it the first server of a cluster, although you are connected to another',
  },
  'new-machine': JOIN_COMMAND.flags['new-machine'],
  'node-pool': { kind: 'string', value: 'node pool', usage: 'node pool of a client that joins' },
} as const satisfies FlagTable;

export type RoleFlags = FlagValues<typeof ROLE_FLAGS>;

export interface Roles {
  readonly isFirst: boolean;
  readonly isServer: boolean;
  readonly isClient: boolean;
}

/**
 * Chooses the roles of a machine, which keeps the roles that it already has.
 * @param connection - `same` if the workstation is connected to the cluster that the machine is in
 */
export function chooseRoles(
  flags: RoleFlags,
  { server, client }: Pick<MachineFacts, 'server' | 'client'>,
  connection: 'none' | 'same' | 'other',
): Roles {
  const wantsNew = flags['new-cluster'] === true || connection === 'none';
  const hasFounded = server?.isFirst === true;
  if (hasFounded && !wantsNew && connection === 'other')
    throw new Error(
      'The machine is the first server of another cluster than yours. Pass -new-cluster to connect to that.',
    );
  if (wantsNew && !hasFounded && (server ?? client) !== undefined) {
    throw new Error(
      'The machine has joined a cluster, so it cannot found one. To connect to that cluster, run this command with its first server.',
    );
  }
  if (flags.server === true && server === undefined && client?.httpPort === (flags['http-port'] ?? DEFAULT_HTTP_PORT))
    throw new Error(
      `Nothing was changed, because the machine is a client with the port ${client.httpPort}. To add a server beside it, pass a free port, such as -http-port=${client.httpPort + 10}.`,
    );
  const isFirst = wantsNew || hasFounded;
  const isServer = isFirst || flags.server === true || server !== undefined;
  const isClient = !isServer || flags.client === true || client !== undefined;
  if (!isFirst)
    refuseFlags(
      flags,
      FOUNDER_FLAGS,
      'the first server, and you are connected to a cluster. -new-cluster founds another',
    );
  if (!isServer) refuseFlags(flags, SERVER_FLAGS, 'servers, so it needs -server');
  if (isFirst) refuseFlags(flags, ['new-machine'], 'a machine that joins the cluster of your connection');
  if (isFirst || !isClient) refuseFlags(flags, ['node-pool'], 'a client that joins a cluster');
  return { isFirst, isServer, isClient };
}

/** Returns the flags that give a second agent the addresses and the `-close-ports` setting of an existing one. */
export const networkFlagsOf = (agent: NonNullable<MachineFacts['server']>): RoleFlags => ({
  ...(agent.outerAddress !== '' && { address: agent.address, bind: agent.bind, 'outer-address': agent.outerAddress }),
  ...(agent.closesPorts && { 'close-ports': true }),
});

/** Builds the arguments for `init` or `join`. */
export const setupArguments = (flags: RoleFlags, role: 'server' | 'client'): readonly string[] => [
  '-systemd',
  ...(role === 'server' ? PASSED_ON : AGENT_FLAGS).flatMap((name) =>
    [flags[name] ?? []].flat().map((value) => `-${name}=${value}`),
  ),
];

export function refuseFlags<Flags>(flags: Flags, names: readonly (keyof Flags & string)[], purpose: string): void {
  const given = names.find((name) => flags[name] !== undefined);
  if (given !== undefined) throw new UsageError(`-${given} is for ${purpose}`);
}
