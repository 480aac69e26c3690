import type { ConnectionOptions } from '@steppe/api/node';
import { shellWord } from '@steppe/command-line';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { printableChunks } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandTransport, defineCommand, UsageError } from '../shared/command.js';
import { readBytes } from '../shared/read-input.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  X: { kind: 'string', value: 'method', usage: 'method; default GET, or POST if there is standard input' },
  H: { kind: 'strings', value: 'header', usage: 'header such as "Name: value"; may be repeated' },
  filter: { kind: 'string', usage: 'return only items that match this expression' },
  dryrun: { kind: 'bool', usage: 'only print the same request for curl' },
  verbose: { kind: 'bool', usage: 'print the headers of request and response to standard error' },
} as const satisfies FlagTable;

/** Headers of responses that -verbose shows. */
const SHOWN_HEADERS = [
  'content-type',
  'content-length',
  'date',
  'x-nomad-index',
  'x-nomad-knownleader',
  'x-nomad-lastcontact',
  'x-nomad-nexttoken',
  'x-steppe-error',
  'x-steppe-explanation',
  'x-steppe-missing-permission',
];

interface CurlRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly connection: ConnectionOptions;
  /** The value of `-token`. A token from the environment is referenced, not printed. */
  readonly token: string | undefined;
}

export const operatorApi = defineCommand({
  flags: FLAGS,
  takes: '<path or url>',
  help: 'Sends any request to an agent, with the address, token and certificates of the other commands, and prints the response.',
  run: async ({ flags, args, io }) => {
    const [given] = args;
    if (given === undefined) throw new UsageError('A path or URL is required');
    const { connection, path } = requestOf(
      given,
      (address = flags.address) => connectionOf({ flags: { ...flags, address: address ?? '' }, io }),
      flags.filter,
    );
    const own = (flags.H ?? []).map(parseHeader);
    const body = flags.X?.toUpperCase() === 'GET' || !hasInput(io) ? new Uint8Array() : await readBytes('-', io);
    const method = flags.X ?? (body.length === 0 ? 'GET' : 'POST');
    if (flags.dryrun === true) {
      io.writeOut(`${curlCommand({ method, path, headers: own, connection, token: flags.token })}\n`);
      return 0;
    }
    const headers = Object.fromEntries([
      ...(connection.token === '' ? [] : [['X-Nomad-Token', connection.token] as const]),
      ...own,
    ]);
    const log = (line: string): void => {
      if (flags.verbose === true) io.writeError(`${line}\n`);
    };
    log(`> ${method} ${path}`);
    for (const [name, value] of Object.entries(headers)) log(`> ${name}: ${value}`);
    const isUrl = WHOLE_URL.test(given) || HOST_AND_PORT.test(given);
    const transport = createCommandTransport({ flags: isUrl ? { ...flags, address: connection.address } : flags, io });
    const response = await withErrorPrefix('Error performing request: ', () =>
      transport.send({ method, path, headers, ...(body.length === 0 ? {} : { body }) }),
    );
    log(`< ${response.status}`);
    for (const name of SHOWN_HEADERS) {
      const value = response.header(name);
      if (value !== null) log(`< ${name}: ${value}`);
    }
    // Files and pipes get the exact response, which may be binary.
    const decode = printableChunks();
    for await (const chunk of response.body) io.writeOut(io.isTerminal ? decode(chunk) : chunk);
    return 0;
  },
});

const hasInput = ({ isInputTerminal = false }: CliIo): boolean => !isInputTerminal;

const WHOLE_URL = /^https?:\/\//i;
/** Start of a URL without a scheme, such as `localhost:4646/v1/jobs`. */
const HOST_AND_PORT = /^[^/?]+:\d+(\/|$)/;

/** Resolves the argument, which is a path on the configured agent or a full URL. */
function requestOf(
  text: string,
  connectionTo: (address?: string) => ConnectionOptions,
  filter: string | undefined,
): { readonly connection: ConnectionOptions; readonly path: string } {
  const scheme = (): string => (/^https:/i.test(connectionTo().address) ? 'https' : 'http');
  const given = HOST_AND_PORT.test(text) ? `${scheme()}://${text}` : text;
  const isWhole = WHOLE_URL.test(given);
  if (isWhole && !URL.canParse(given)) throw new UsageError(`Invalid URL: ${given}`);
  const url = new URL(isWhole ? given : `http://agent/${given.replace(/^\//, '')}`);
  // The saved token is only for the saved addresses.
  const connection = connectionTo(isWhole ? url.origin : undefined);
  const { region, namespace } = connection;
  for (const [name, value = ''] of Object.entries({ region, namespace, filter })) {
    if (value !== '' && !url.searchParams.has(name)) url.searchParams.set(name, value);
  }
  return { connection, path: `${url.pathname}${url.search}` };
}

/** @throws UsageError if the header has no colon */
function parseHeader(text: string): readonly [string, string] {
  const [, name, value = ''] = /^([^\s:]+):\s*(\S.*)?$/.exec(text) ?? [];
  if (name === undefined)
    throw new UsageError(`Headers must be in the form 'Key: Value' but found: ${JSON.stringify(text)}`);
  return [name, value];
}

/** A command line for curl that sends the same request, safe to paste into a shell. */
function curlCommand({ method, path, headers, connection, token }: CurlRequest): string {
  const { address, caCert, caPath, clientCert, clientKey, tlsSkipVerify, httpAuth } = connection;
  const socket = /^unix:\/\/(.*)$/.exec(address)?.[1];
  const files = [
    ['--unix-socket', socket ?? ''],
    ['--cacert', caCert],
    ['--capath', caPath],
    ['--cert', clientCert],
    ['--key', clientKey],
  ] as const;
  const hasToken = headers.some(([name]) => name.toLowerCase() === 'x-nomad-token');
  const ofToken =
    token === undefined || token === ''
      ? '-H "X-Nomad-Token: ${NOMAD_TOKEN}"'
      : `-H ${shellWord(`X-Nomad-Token: ${token}`)}`;
  return [
    'curl',
    ...(method === 'GET' ? [] : [`-X ${shellWord(method)}`]),
    ...(method === 'GET' || method === 'DELETE' ? [] : ['--data-binary @-']),
    ...(tlsSkipVerify ? ['--insecure'] : []),
    ...files.filter(([, file]) => file !== '').map(([flag, file]) => `${flag} ${shellWord(file)}`),
    ...(httpAuth === '' ? [] : ['--user "${NOMAD_HTTP_AUTH}"']),
    ...headers.map((header) => `-H ${shellWord(header.join(': '))}`),
    ...(connection.token === '' || hasToken ? [] : [ofToken]),
    shellWord(`${socket === undefined ? address.replace(/(?<!\/)\/+$/, '') : 'http://localhost'}${path}`),
  ].join(' \\\n  ');
}
