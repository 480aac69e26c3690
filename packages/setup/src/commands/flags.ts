import type { FlagTable, FlagValues } from '@steppe/values';

const MACHINE_FLAGS = {
  name: { kind: 'string', usage: 'name of the agent; default the host name' },
  datacenter: { kind: 'string', usage: 'datacenter of the agent; default dc1' },
  address: {
    kind: 'string',
    value: 'ip',
    usage: 'address at which other machines reach this one; default a private one',
  },
  bind: { kind: 'string', value: 'ip', usage: 'address to listen on, if it differs from -address, as behind NAT' },
  'outer-address': {
    kind: 'string',
    value: 'ip',
    usage: "address at which hosts outside this machine's network reach it, such as the public one of NAT",
  },
  'close-ports': { kind: 'bool', usage: "close the agent's ports to hosts that do not need them, with nftables" },
  'http-port': { kind: 'int', usage: 'port of the API; default 4646' },
  'rpc-port': { kind: 'int', usage: 'port of a server for RPC; default 4647' },
  'serf-port': { kind: 'int', usage: 'port of a server for gossip; default 4648' },
  'etcd-port': { kind: 'int', usage: 'port of a server for its etcd member; default 4649' },
  'additional-dnsname': { kind: 'strings', usage: 'further DNS name for the certificate; may be repeated' },
  'additional-ipaddress': { kind: 'strings', usage: 'further address for the certificate; may be repeated' },
  dir: { kind: 'string', value: 'directory', usage: 'keep the configuration, keys and data in this directory' },
  systemd: { kind: 'bool', usage: 'install and start the systemd units, instead of a background process' },
  'no-start': { kind: 'bool', usage: 'only write the files' },
} as const satisfies FlagTable;

export const INIT_FLAGS = {
  ...MACHINE_FLAGS,
  region: { kind: 'string', usage: 'name of the region; default global' },
  client: { kind: 'bool', usage: 'also run a client agent on this machine' },
  single: { kind: 'bool', usage: 'the region will have only this server, which then needs no etcd' },
  'certificate-ttl': {
    kind: 'string',
    value: 'duration',
    usage: "lifetime of the agents' certificates; default 2160h",
  },
  restore: {
    kind: 'string',
    value: 'file',
    usage: 'restore the region from this file of `steppe backup`; with -repository, latest or the ID of a backup',
  },
  repository: {
    kind: 'string',
    usage: 'with -restore, the restic repository of `steppe backups`, with its credentials in the environment',
  },
  'passphrase-file': {
    kind: 'string',
    value: 'file',
    usage: 'file with the passphrase of the backup; default STEPPE_BACKUP_PASSPHRASE, or a prompt',
  },
  replace: {
    kind: 'bool',
    usage: "with -restore, move aside the files of this machine's server, unless it has a leader",
  },
  'all-lost': {
    kind: 'bool',
    usage:
      'with -restore and -client: all machines of the backup are lost, so remove them, and restore their volumes and the ingress here',
  },
  'keys-from': {
    kind: 'string',
    value: 'directory',
    usage: "use the CA, state secret and management token in this backup of a server's keys",
  },
} as const satisfies FlagTable;

export const JOIN_COMMAND = {
  flags: {
    ...MACHINE_FLAGS,
    server: { kind: 'bool', usage: 'fail unless the token is for a server' },
    client: { kind: 'bool', usage: 'fail unless the token is for a client' },
    'new-machine': {
      kind: 'bool',
      usage: 'for a copy of another machine: stop its agents, move their files aside, and join with a new identity',
    },
    'trust-region': {
      kind: 'bool',
      usage: 'let a client that has joined before join a region that it does not recognize',
    },
  },
  takes: '<address> [<token, or ->]',
  help: 'Adds this machine to the cluster of a server, in the role of the join token, and starts its agent. The token may also be in STEPPE_JOIN_TOKEN. Repeat it to bring a machine back after a loss of data, a new address, a restore or a new CA.',
} as const satisfies { flags: FlagTable; takes: string; help: string };

export const START_COMMAND = {
  flags: {
    address: { ...MACHINE_FLAGS.address, usage: 'new address at which other machines reach this one' },
    bind: MACHINE_FLAGS.bind,
    'outer-address': MACHINE_FLAGS['outer-address'],
    'close-ports': MACHINE_FLAGS['close-ports'],
    dir: { ...MACHINE_FLAGS.dir, usage: 'the -dir with which this machine was set up' },
    systemd: MACHINE_FLAGS.systemd,
  },
  takes: '',
  help: 'Starts the agents that `init` or `join` has set up on this machine, at its current address, and waits until their region sees them. Needs no token.',
} as const satisfies { flags: FlagTable; takes: string; help: string };

export type StartFlags = FlagValues<typeof START_COMMAND.flags>;
export type InitFlags = FlagValues<typeof INIT_FLAGS>;
export type JoinFlags = FlagValues<typeof JOIN_COMMAND.flags>;
