import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { certificatesIn } from '@steppe/certificates/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { createFileSync } from '@steppe/runtime/internal';
import { importConnection, outerServersIn, parseServers, type PortableConnection } from '@steppe/setup/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import * as v from 'valibot';
import { eventPrinter } from '../app/event-printer.js';
import { applyAppPolicy } from '@steppe/apps/internal';
import { unsavedFlags } from '../login/save-token.js';
import type { CliIo } from '../shared/cli-io.js';
import {
  CLIENT_FLAGS,
  connectionOf,
  createCommandClient,
  defineCommand,
  findLiveConnection,
  savedFor,
  UsageError,
} from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { requireNewFile } from '../shared/new-file.js';
import { readText } from '../shared/read-input.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  policy: { kind: 'strings', usage: 'include a new token with this policy; may be repeated' },
  management: { kind: 'bool', usage: 'include a new management token' },
  app: { kind: 'string', usage: 'include a new token that can deploy this app in the namespace, and never expires' },
  'shared-namespace': { kind: 'bool', usage: 'accept that the token of -app reaches the other jobs of its namespace' },
  name: { kind: 'string', usage: 'name of the token, such as that of its holder' },
  ttl: {
    kind: 'string',
    value: 'duration',
    usage: 'lifetime of the token, or 0 for no end; default 24h, or 0 with -app',
  },
} as const satisfies FlagTable;

const NO_END = /^0[hms]?$/;

const EXPORTED = v.object({
  address: v.pipe(v.string(), v.regex(/^https?:\/\//), v.url()),
  servers: v.optional(
    v.pipe(
      v.array(v.string()),
      v.transform((urls) => parseServers(urls.join(' '))),
    ),
    [],
  ),
  outerServers: v.optional(v.unknown()),
  tlsServerName: v.optional(v.string(), ''),
  token: v.optional(v.string(), ''),
  ca: v.pipe(
    v.string(),
    v.check((text) => text === '' || onlyCertificates(text) !== ''),
  ),
});

export const connectionExport = defineCommand({
  flags: FLAGS,
  takes: '[<file>]',
  help: 'Writes the servers and the CA to a file or to standard output, for `steppe connection import` or the variable STEPPE_CONNECTION. With -app, -policy or -management, it adds a new token. Your own token is never included.',
  run: async ({ flags, args: [file = '-'], io }) => {
    const hasToken = (flags.policy ?? flags.app) !== undefined || flags.management === true;
    if (!hasToken && (flags.ttl ?? flags.name) !== undefined)
      throw new UsageError('-ttl and -name need -policy or -management, or -app');
    if (flags.policy !== undefined && flags.management === true)
      throw new UsageError('-management cannot be combined with -policy');
    if (flags.app !== undefined && flags.management === true)
      throw new UsageError('-management cannot be combined with -app');
    if (flags.app === undefined && flags['shared-namespace'] === true)
      throw new UsageError('-shared-namespace needs -app');
    if (flags.ttl !== undefined && !NO_END.test(flags.ttl)) positiveDuration('-ttl', flags.ttl);
    if (file !== '-') await requireNewFile(file);
    const connection = await describeCluster(flags, io);
    const token = hasToken ? await createToken(createCommandClient({ flags, io }), flags, io) : '';
    if (!hasToken)
      io.writeError(
        'The connection has no token. Pass -policy to include one, or let its user run `steppe login -save`.\n',
      );
    const text = `${JSON.stringify({ ...connection, token }, undefined, 2)}\n`;
    if (file === '-') io.writeOut(text);
    else {
      createFileSync(file, text, { mode: 0o600 });
      const use =
        flags.app === undefined
          ? 'Install it on the other machine with `steppe connection import`'
          : 'Make its content the secret STEPPE_CONNECTION of your CI';
      io.writeOut(`Wrote ${file}. ${use}.\n`);
    }
    return 0;
  },
});

export const connectionImport = defineCommand({
  flags: {},
  takes: '<file, or ->',
  help: 'Makes the output of `steppe connection export` the saved connection. A previous one is kept under another name.',
  run: async ({ args: [path], io }) => {
    if (path === undefined) throw new UsageError('This command takes one argument: <file, or ->');
    // The error has no details, which could quote the token.
    const connection = tryDecodeJson(EXPORTED, await readText(path, io));
    if (connection === undefined)
      throw new Error(
        `${path === '-' ? 'The input' : path} is not the complete output of \`steppe connection export\`.`,
      );
    const { outerServers, ...rest } = connection;
    saveConnection({ ...rest, ...outerServersIn(outerServers, rest.servers) }, io);
    return 0;
  },
});

export function saveConnection(connection: PortableConnection, io: CliIo): void {
  const { file, backup } = importConnection(connection, io.environment);
  io.writeOut(`Saved the connection to ${connection.address} in ${file}.\n`);
  if (backup !== undefined)
    io.writeOut(`The previous connection is now in ${backup}; copy that back to use it again.\n`);
  if (connection.token === '')
    io.writeOut('It has no token. If the cluster needs one, set NOMAD_TOKEN or run `steppe login -save`.\n');
  for (const [name, value] of Object.entries(io.environment)) {
    if (value && /^(?:STEPPE|NOMAD)_(?:ADDR|TOKEN|CACERT|CONNECTION)$/.test(name))
      io.writeError(`Warning: ${name} takes precedence over the saved connection; unset it\n`);
  }
}

async function describeCluster(flags: FlagValues<typeof FLAGS>, io: CliIo): Promise<Omit<PortableConnection, 'token'>> {
  const options = await findLiveConnection({ flags, io });
  const { caCert, tlsServerName } = options;
  if (!/^https?:\/\/[^@]+$/.test(options.address) || !URL.canParse(options.address)) {
    throw new UsageError('Only an http:// or https:// address without a password can be exported');
  }
  if (tlsServerName.startsWith('client.')) {
    throw new Error('This connection leads to a client agent, which would see the token. Export that of a server.');
  }
  const { servers = [], outerServers } = savedFor(options.address, io.environment) ?? {};
  const address = [options.address, ...servers].find((url) => !isLocal(url)) ?? options.address;
  if (isLocal(address)) io.writeError(`Warning: ${address} works only on this machine\n`);
  const unsaved = unsavedFlags(options);
  if (unsaved.length > 0) io.writeError(`Warning: not exported, so its user still needs: ${unsaved.join(', ')}\n`);
  const ca = caCert === '' ? '' : onlyCertificates(await readText(caCert, io));
  if (caCert !== '' && ca === '') throw new Error(`${caCert} has no certificate`);
  return { address, servers, ...(outerServers && { outerServers }), tlsServerName, ca };
}

const isLocal = (url: string): boolean => /^(?:localhost$|127\.|\[::1\])/.test(new URL(url).hostname);

/** A PEM file can also hold private keys. */
export function onlyCertificates(pem: string): string {
  try {
    return certificatesIn(pem).map(String).join('');
  } catch {
    return '';
  }
}

async function createToken(client: ApiClient, flags: FlagValues<typeof FLAGS>, io: CliIo): Promise<string> {
  const {
    app,
    name = app === undefined ? 'exported connection' : `deploy ${app}`,
    ttl = app === undefined ? '24h' : '0',
  } = flags;
  for (const wanted of flags.policy ?? []) {
    await client.get('/v1/acl/policy/{name}', { name: wanted }).catch((error: unknown) => {
      if (!(error instanceof UnexpectedResponse && error.status === 404)) throw error;
      throw new Error(`There is no policy "${wanted}"; \`steppe acl policy list\` lists them.`);
    });
  }
  const namespace = connectionOf({ flags, io }).namespace || 'default';
  const own =
    app === undefined
      ? []
      : [
          await applyAppPolicy(
            { client, report: eventPrinter(io) },
            { app, namespace, mayShare: flags['shared-namespace'] === true },
          ),
        ];
  const policy = [...(flags.policy ?? []), ...own];
  const body = {
    Name: name,
    Type: policy.length === 0 ? 'management' : 'client',
    Policies: policy,
    ...(!NO_END.test(ttl) && { ExpirationTTL: ttl }),
  } as const;
  const token = await withErrorPrefix('Error creating token: ', () => client.put('/v1/acl/token', {}, body));
  io.writeError(
    `Keep the connection secret: its token ${NO_END.test(ttl) ? 'never expires' : `is valid for ${ttl}`}. To revoke it: steppe acl token delete ${token.AccessorID}\n`,
  );
  return token.SecretID;
}
