import type { ApiClient } from '@steppe/api';
import { createClient, type ConnectionOptions } from '@steppe/api/node';
import { connectionOptions } from '@steppe/api/node/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, findLiveConnection } from '../shared/command.js';
import { warnOfPlainText } from '../shared/plain-text-warning.js';

export const NOMAD_FLAGS = {
  'nomad-address': { kind: 'string', usage: 'address of a Nomad agent; default NOMAD_ADDR or http://127.0.0.1:4646' },
  'nomad-region': { kind: 'string', value: 'region', usage: 'region of Nomad; default NOMAD_REGION or the agent’s' },
  'nomad-token': { kind: 'string', usage: 'ACL token for Nomad; default NOMAD_TOKEN' },
} as const satisfies FlagTable;

const { namespace: _, ...CONNECTION_FLAGS } = CLIENT_FLAGS;

/** An import covers all namespaces. */
export const STEPPE_FLAGS = {
  ...CONNECTION_FLAGS,
  address: {
    kind: 'string',
    usage: 'address of a Steppe agent; default STEPPE_ADDR, the saved connection or http://127.0.0.1:4646',
  },
  token: { kind: 'string', usage: 'management token for Steppe; default STEPPE_TOKEN or the saved connection' },
} as const satisfies FlagTable;

export interface Connection {
  /** Without credentials. */
  readonly address: string;
  readonly client: ApiClient;
}

type Environment = CliIo['environment'];

/** Outlasts the election of a leader. */
const RETRIES = 6;

/** Uses only the `NOMAD_…` variables, so that Steppe's token never goes to Nomad. */
export function nomadConnection(flags: FlagValues<typeof NOMAD_FLAGS>, io: CliIo): Connection {
  const given = { address: flags['nomad-address'], region: flags['nomad-region'], token: flags['nomad-token'] };
  return connect(connectionOptions(given, without('STEPPE_', io.environment)), io);
}

/** Ignores the `NOMAD_…` variables, so that Nomad's token never goes to Steppe. */
export const steppeConnection = async (flags: FlagValues<typeof STEPPE_FLAGS>, io: CliIo): Promise<Connection> =>
  connect(await findLiveConnection({ flags, io: { environment: without('NOMAD_', io.environment) } }), io);

const without = (prefix: string, environment: Environment): Environment =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => !name.startsWith(prefix)));

function connect(options: ConnectionOptions, io: CliIo): Connection {
  warnOfPlainText(options, io);
  return {
    address: options.address.replace(/\/\/[^/]*@/, '//'),
    client: createClient({ ...options, retries: RETRIES }, options.environment),
  };
}
