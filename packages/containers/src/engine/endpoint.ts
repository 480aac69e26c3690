import { errorMessage } from '@steppe/values';
import { unbracketHost } from '@steppe/values/internal';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { containersError } from '../errors.js';

/** Where an engine listens. */
export interface EngineEndpoint {
  /** As configured, for messages. */
  readonly text: string;
  /** Options of `node:http` and `node:https` that select the server. */
  readonly target: { readonly socketPath: string } | { readonly host: string; readonly port: number };
  /** `undefined` without encryption. */
  readonly tls?: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer } | undefined;
  /** API version to use; empty to negotiate it. */
  readonly apiVersion: string;
}

export interface EndpointSettings {
  /** Empty for the one in the environment, or else `fallback`. */
  readonly endpoint: string;
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
}

export interface EndpointContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Endpoint without any setting. */
  readonly fallback: string;
  readonly readFile: (path: string) => Buffer;
}

type TlsFiles = NonNullable<EngineEndpoint['tls']>;

const PLAIN_PORT = 2_375;
const TLS_PORT = 2_376;
const MAX_PORT = 65_535;

/**
 * Finds the engine from the plugin's settings or, if they name none, from the variables that Docker's own client uses.
 * @throws ENGINE_ENDPOINT_INVALID
 */
export function engineEndpoint({ endpoint, tls }: EndpointSettings, context: EndpointContext): EngineEndpoint {
  const { environment, fallback } = context;
  const isSet = endpoint !== '';
  const text = isSet ? endpoint : (environment['DOCKER_HOST'] ?? '') || fallback;
  const apiVersion = isSet ? '' : (environment['DOCKER_API_VERSION'] ?? '');
  const socketPath = /^unix:\/\/(\/.+)$/.exec(text)?.[1];
  // Engines offer TLS only over TCP.
  if (socketPath !== undefined) return { text, target: { socketPath }, apiVersion };
  const [, scheme, host, port] = /^(tcp|https?):\/\/(\[[^\]]+\]|[^:/]+)(?::(\d+))?\/?$/.exec(text) ?? [];
  if (host === undefined) throw invalidEndpoint(text, 'must start with unix://, tcp://, http:// or https://');
  if (Number(port) > MAX_PORT) throw invalidEndpoint(text, `the port is above ${MAX_PORT}`);
  const files =
    configuredFiles(text, tls, context) ??
    (isSet ? undefined : environmentFiles(text, context)) ??
    (scheme === 'https' ? {} : undefined);
  if ((files?.cert === undefined) !== (files?.key === undefined)) {
    throw invalidEndpoint(text, 'TLS needs both a certificate and its key, or neither');
  }
  const target = {
    host: unbracketHost(host),
    port: Number(port ?? (files === undefined ? PLAIN_PORT : TLS_PORT)),
  };
  return { text, target, tls: files, apiVersion };
}

function configuredFiles(text: string, tls: EndpointSettings['tls'], context: EndpointContext): TlsFiles | undefined {
  const paths = Object.entries(tls).filter(([, path]) => path !== '');
  if (paths.length === 0) return undefined;
  return Object.fromEntries(paths.map(([name, path]) => [name, read(text, path, context)]));
}

/** Differs from Nomad, which accepts any certificate if `DOCKER_CERT_PATH` is set without `DOCKER_TLS_VERIFY`. */
function environmentFiles(text: string, context: EndpointContext): TlsFiles | undefined {
  const variable = (name: string): string => context.environment[name] ?? '';
  if (['DOCKER_TLS_VERIFY', 'DOCKER_TLS', 'DOCKER_CERT_PATH'].every((name) => variable(name) === '')) return undefined;
  const directory =
    variable('DOCKER_CERT_PATH') || variable('DOCKER_CONFIG') || join(variable('HOME') || homedir(), '.docker');
  const file = (name: string): Buffer => read(text, join(directory, `${name}.pem`), context);
  const ca = file('ca');
  // An engine need not ask for a client certificate.
  const pair = ['cert', 'key'].flatMap((name) => {
    try {
      return [[name, file(name)] as const];
    } catch (error) {
      if (((error as Error).cause as NodeJS.ErrnoException).code === 'ENOENT') return [];
      throw error;
    }
  });
  return { ca, ...Object.fromEntries(pair) };
}

function read(text: string, path: string, { readFile }: EndpointContext): Buffer {
  try {
    return readFile(path);
  } catch (error) {
    throw invalidEndpoint(text, `cannot read ${path}: ${errorMessage(error)}`, error);
  }
}

export const invalidEndpoint = (endpoint: string, problem: string, cause?: unknown): Error =>
  containersError(
    { code: 'ENGINE_ENDPOINT_INVALID', endpoint },
    `invalid engine endpoint ${JSON.stringify(endpoint)}: ${problem}`,
    cause,
  );
