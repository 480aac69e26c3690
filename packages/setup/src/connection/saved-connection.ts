import { errorMessage, SteppeError } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { Environment } from '@steppe/runtime/internal';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { systemCode } from '../errors.js';
import { connectionFile, parseFields } from './connection-file.js';

const MAX_SERVERS = 32;
const CONNECTION_VARIABLE = 'STEPPE_CONNECTION';

/** How to reach a cluster. The names are those of the options of `createClient` in `@steppe/api/node`. */
export interface SavedConnection {
  readonly address: string;
  /** Path of the CA's certificate. */
  readonly caCert: string;
  readonly tlsServerName: string;
  /** The ACL token, or an empty string. Send it only to `address`, `servers` and `outerServers`. */
  readonly token: string;
  /** The known servers of the region. Absent unless `caCert` and `tlsServerName` can prove that an address is a server's. */
  readonly servers?: readonly string[];
  /**
   * Maps entries of `servers` to their outer addresses, for hosts outside their network. It is absent if there are
   * none.
   */
  readonly outerServers?: Readonly<Record<string, string>>;
}

/** Parses the URLs in a list that a server has written. */
export const parseServers = (text: string): readonly string[] =>
  [...new Set(text.split(/\s+/))].filter(isServerUrl).slice(0, MAX_SERVERS);

/** Picks the valid entries of `outerServers` for these servers, in a form that can be spread into a connection. */
export function outerServersIn(value: unknown, servers: readonly string[]): Pick<SavedConnection, 'outerServers'> {
  const pairs = servers.flatMap((inner) => {
    const outer = isObject(value) ? value[inner] : undefined;
    return isServerUrl(outer) ? [[inner, outer] as const] : [];
  });
  return pairs.length === 0 ? {} : { outerServers: Object.fromEntries(pairs) };
}

/** Lists all addresses to which the token may be sent. */
export const addressesOf = ({
  address,
  servers = [],
  outerServers = {},
}: Pick<SavedConnection, 'address' | 'servers' | 'outerServers'>): readonly string[] => [
  ...new Set([address, ...servers, ...Object.values(outerServers)]),
];

const isServerUrl = (url: unknown): url is string =>
  typeof url === 'string' && url.startsWith('https://') && URL.canParse(url);

/**
 * The connection that `steppe init`, `steppe join`, `steppe connection import` or `steppe login -save` has saved for the user of an environment, if any.
 * The variable `STEPPE_CONNECTION` replaces it with the output of `steppe connection export`.
 * @throws SAVED_CONNECTION_INVALID
 */
export function savedConnection(environment: Environment): SavedConnection | undefined {
  const given = environment[CONNECTION_VARIABLE] ?? '';
  if (given !== '') return decodeVariable(given);
  const file = connectionFile(environment);
  if (file === undefined) return undefined;
  try {
    return decode(parseFields(readFileSync(file, 'utf8')), dirname(file));
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemCode(error) ?? '') || isForeignHome(error, file)) return undefined;
    // The message of a syntax error is hidden, because it quotes the text, which has the token.
    const reason = (error as Error).name === 'SyntaxError' ? 'it is not valid JSON' : errorMessage(error);
    throw new SteppeError(
      { code: 'SAVED_CONNECTION_INVALID', file },
      `The saved connection ${file} cannot be used: ${reason}. Correct or delete the file, or pass -address.`,
    );
  }
}

/** A process that has switched users often keeps a `HOME` that it cannot enter. */
const isForeignHome = (error: unknown, file: string): boolean => systemCode(error) === 'EACCES' && !existsSync(file);

function decodeVariable(text: string): SavedConnection {
  try {
    const { address, servers, outerServers, tlsServerName, token, ca } = parseFields(text);
    return decode(
      {
        address,
        servers,
        outerServers,
        tlsServerName,
        token,
        caCert: typeof ca === 'string' && ca !== '' ? caFileOf(ca) : '',
      },
      '.',
    );
  } catch (error) {
    const reason = (error as Error).name === 'SyntaxError' ? 'it is not valid JSON' : errorMessage(error);
    throw new SteppeError(
      { code: 'SAVED_CONNECTION_INVALID', file: CONNECTION_VARIABLE },
      `${CONNECTION_VARIABLE} cannot be used: ${reason}. Set it to the whole output of \`steppe connection export\`.`,
    );
  }
}

const caFiles = new Map<string, string>();

/** Clients take a CA only as a file, so this writes one that lasts as long as the process. */
function caFileOf(pem: string): string {
  let file = caFiles.get(pem);
  if (file === undefined) {
    const directory = mkdtempSync(join(tmpdir(), 'steppe-ca-'));
    process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
    file = join(directory, 'ca.pem');
    writeFileSync(file, pem);
    caFiles.set(pem, file);
  }
  return file;
}

function decode(fields: Readonly<Record<string, unknown>>, directory: string): SavedConnection {
  const field = (name: keyof SavedConnection | 'serversFile'): string => {
    const value = fields[name] ?? '';
    if (typeof value !== 'string') throw new Error(`"${name}" must be a string`);
    return value;
  };
  const address = field('address');
  if (!/^https?:\/\//.test(address) || !URL.canParse(address)) throw new Error('"address" must be a URL');
  const caCert = field('caCert') === '' ? '' : resolve(directory, field('caCert'));
  if (caCert !== '' && !existsSync(caCert)) throw new Error(`its CA ${caCert} is missing`);
  const connection = { address, caCert, tlsServerName: field('tlsServerName'), token: field('token') };
  const servers = fields['servers'] ?? [];
  if (!Array.isArray(servers) || !servers.every(isServerUrl))
    throw new Error('"servers" must be a list of https:// URLs');
  if (!address.startsWith('https:') || caCert === '' || !/^server\..+\.nomad$/.test(connection.tlsServerName))
    return connection;
  const known = parseServers([...servers, readServersFile(field('serversFile'))].join(' '));
  return { ...connection, servers: known, ...outerServersIn(fields['outerServers'], known) };
}

/**
 * Reads the list of servers that the server on this machine keeps current. Only its user and root may read the file.
 */
function readServersFile(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
