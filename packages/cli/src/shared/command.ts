import type { ConnectionOptions } from '@steppe/api/node';
import { connectionOptions, NodeTransport } from '@steppe/api/node/internal';
import { ApiClient, ConnectionFailed, type ApiRequest, type Transport } from '@steppe/api';
import { savedConnection, type SavedConnection } from '@steppe/setup';
import type { FlagTable, FlagValues } from '@steppe/values';
import { BUILT_IN_HEADER } from '@steppe/values/internal';
import type { CliIo } from './cli-io.js';
import type { FailoverTransport } from './failover-transport.js';
import { warnOfPlainText } from './plain-text-warning.js';

/** A command: its flags, its arguments and its implementation. */
export interface Command<Flags extends FlagTable = FlagTable> {
  readonly flags: Flags;
  /** Arguments after the flags, for the usage line, such as `<address>...`. */
  readonly takes: string;
  /** One sentence for the help text. */
  readonly help: string;
  /** Whether the arguments are the command line of another program, whose flags are not ours. */
  readonly hasTrailingCommand?: boolean;
  /** Whether its errors name their own remedies, because the usual ones about the connection flags do not apply. */
  readonly hasOwnAdvice?: boolean;
  /** Exit code when `run` throws; default 1. */
  readonly failure?: number;
  /** @returns the exit code. Errors that it throws are printed. */
  run(invocation: Invocation<Flags>): Promise<number>;
}

interface Invocation<Flags extends FlagTable = FlagTable> {
  readonly flags: FlagValues<Flags>;
  readonly args: readonly string[];
  /** Whether `--` came before the arguments. */
  readonly isAfterDashes?: boolean;
  readonly io: CliIo;
}

/** The command was called with invalid flags or arguments. */
export class UsageError extends Error {}

/** Connection flags of every command that sends requests to an agent. */
export const CLIENT_FLAGS = {
  address: {
    kind: 'string',
    usage: 'address of the agent; default NOMAD_ADDR, the saved connection or http://127.0.0.1:4646',
  },
  region: { kind: 'string', value: 'region', usage: 'region of the request; default the agent’s' },
  namespace: { kind: 'string', value: 'namespace', usage: 'namespace of the request' },
  token: { kind: 'string', usage: 'ACL token' },
  'ca-cert': { kind: 'string', value: 'file', usage: 'PEM file of the CA that signed the agent’s certificate' },
  'ca-path': { kind: 'string', value: 'directory', usage: 'directory of PEM files of CAs' },
  'client-cert': { kind: 'string', value: 'file', usage: 'PEM file of the client certificate' },
  'client-key': { kind: 'string', value: 'file', usage: 'PEM file of the client certificate’s key' },
  'tls-server-name': { kind: 'string', usage: 'server name expected in the agent’s certificate' },
  'tls-skip-verify': { kind: 'bool', usage: 'do not verify the agent’s certificate' },
  insecure: { kind: 'bool', usage: 'the same as -tls-skip-verify' },
  'no-color': { kind: 'bool', usage: 'disable colours, even in a terminal' },
  'force-color': { kind: 'bool', usage: 'enable colours even without a terminal; only log lines are coloured' },
} as const satisfies FlagTable;

/** Infers the type of the flags that `run` receives. */
export function defineCommand<const Flags extends FlagTable>(command: Command<Flags>): Command {
  return command;
}

interface ConnectionSource {
  readonly flags: FlagValues<typeof CLIENT_FLAGS>;
  readonly io: Pick<CliIo, 'environment'> & Partial<Pick<CliIo, 'writeError' | 'checksVersion'>>;
}

/** Connection options from the flags, then the environment, then the saved connection. */
export function connectionOf({ flags, io }: ConnectionSource): ConnectionOptions {
  const given = {
    address: flags.address,
    token: flags.token,
    region: flags.region,
    namespace: flags.namespace,
    caCert: flags['ca-cert'],
    caPath: flags['ca-path'],
    clientCert: flags['client-cert'],
    clientKey: flags['client-key'],
    tlsServerName: flags['tls-server-name'],
    tlsSkipVerify: flags['tls-skip-verify'] === true || flags.insecure === true,
  };
  const defined = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  const options = connectionOptions(defined, io.environment);
  const isGiven = isAddressGiven({ flags, io });
  const saved = isGiven ? savedFor(options.address, io.environment) : savedConnection(io.environment);
  if (saved === undefined) {
    warnOfPlainText(options, io);
    return options;
  }
  return {
    ...options,
    address: isGiven ? options.address : saved.address,
    token: options.token || saved.token,
    caCert: options.caCert || (options.caPath === '' ? saved.caCert : ''),
    tlsServerName: options.tlsServerName || saved.tlsServerName,
  };
}

export const isAddressGiven = ({ flags, io }: ConnectionSource): boolean =>
  (flags.address || (io.environment['STEPPE_ADDR'] ?? io.environment['NOMAD_ADDR'] ?? '')) !== '';

/** Returns the saved connection only if it has this address, because its token must not be sent anywhere else. */
export function savedFor(address: string, environment: CliIo['environment']): SavedConnection | undefined {
  try {
    const saved = savedConnection(environment);
    const known =
      saved === undefined ? [] : [saved.address, ...(saved.servers ?? []), ...Object.values(saved.outerServers ?? {})];
    return known.some((each) => new URL(each).href === new URL(address).href) ? saved : undefined;
  } catch {
    // A corrupt file is ignored, because a user who passes an address does not depend on it.
    return undefined;
  }
}

/** Loads the failover transport if the saved connection chooses the agent. Other commands do not load that code. */
function loadFailover(source: ConnectionSource): Promise<FailoverTransport> | undefined {
  const saved = isAddressGiven(source) ? undefined : savedConnection(source.io.environment);
  if (saved === undefined) return undefined;
  const options = connectionOf(source);
  const warn = (text: string): void => source.io.writeError?.(`Warning: ${text}\n`);
  return import('./failover-transport.js').then((loaded) => new loaded.FailoverTransport(options, saved, warn));
}

/** As {@link connectionOf}, with a server of the saved connection that answers, if one does. */
export async function findLiveConnection(source: ConnectionSource): Promise<ConnectionOptions> {
  const options = connectionOf(source);
  const failover = await loadFailover(source);
  try {
    return { ...options, address: (await failover?.chooseAddress()) ?? options.address };
  } catch (error) {
    if (!(error instanceof ConnectionFailed)) throw error;
    source.io.writeError?.(`Warning: no server of the saved connection ${failover?.file} can be reached\n`);
    return options;
  }
}

export function createCommandTransport(source: ConnectionSource): Transport {
  const transport = connect(source);
  return source.io.checksVersion === true ? refusingOutdated(transport) : transport;
}

function refusingOutdated(transport: Transport): Transport {
  let verdict: Promise<string | undefined> | undefined;
  const admit = async (request: ApiRequest): Promise<ApiRequest> => {
    verdict ??= import('./agent-version.js').then((loaded) => loaded.findVersionRefusal(transport, request));
    const refusal = await verdict;
    if (refusal !== undefined) throw new Error(refusal);
    return request;
  };
  return {
    send: async (request) => transport.send(await admit(request)),
    open: async (request) => transport.open(await admit(request)),
  };
}

function connect(source: ConnectionSource): Transport {
  const failover = loadFailover(source);
  if (failover === undefined) return new NodeTransport(connectionOf(source));
  return {
    send: async (request) => (await failover).send(request),
    open: async (request) => (await failover).open(request),
  };
}

/**
 * Creates an API client for the connection that the flags and the environment describe.
 * @param options - with `isContributed`, an extension's route wins over a built-in route with the same path
 */
export function createCommandClient(source: ConnectionSource, { isContributed = false } = {}): ApiClient {
  const { token, region, namespace } = connectionOf(source);
  const transport = createCommandTransport(source);
  return new ApiClient({
    token,
    region,
    namespace,
    transport: isContributed ? transport : toBuiltInRoutes(transport),
    retries: 0,
  });
}

function toBuiltInRoutes(transport: Transport): Transport {
  const marked = (request: ApiRequest): ApiRequest => ({
    ...request,
    headers: { ...request.headers, [BUILT_IN_HEADER]: '1' },
  });
  return { send: (request) => transport.send(marked(request)), open: (request) => transport.open(marked(request)) };
}
