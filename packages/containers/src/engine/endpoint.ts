import { errorMessage } from '@steppe/domain';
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

const PLAIN_PORT = 2_375;
const TLS_PORT = 2_376;

/**
 * Finds the engine from the plugin's settings or, if they name none, from the variables that Docker's own client uses.
 * @throws ENGINE_ENDPOINT_INVALID
 */
export function engineEndpoint(
  { endpoint, tls }: EndpointSettings,
  { environment, fallback, readFile }: EndpointContext,
): EngineEndpoint {
  const directory = environment['DOCKER_CERT_PATH'] ?? '';
  const isSet = endpoint !== '';
  const text = isSet ? endpoint : (environment['DOCKER_HOST'] ?? '') || fallback;
  const isVerified = !isSet && (environment['DOCKER_TLS_VERIFY'] ?? '') !== '' && directory !== '';
  const ofEnvironment = isVerified
    ? { ca: join(directory, 'ca.pem'), cert: join(directory, 'cert.pem'), key: join(directory, 'key.pem') }
    : { ca: '', cert: '', key: '' };
  const files = Object.entries(isSet ? tls : ofEnvironment).filter(([, path]) => path !== '');
  const read = ([name, path]: readonly [string, string]): readonly [string, Buffer] => {
    try {
      return [name, readFile(path)];
    } catch (error) {
      throw invalid(text, `cannot read ${path}: ${errorMessage(error)}`);
    }
  };
  return {
    text,
    target: targetOf(text, { isEncrypted: files.length > 0 }),
    tls: files.length === 0 ? undefined : Object.fromEntries(files.map(read)),
    apiVersion: isSet ? '' : (environment['DOCKER_API_VERSION'] ?? ''),
  };
}

function targetOf(text: string, { isEncrypted }: { readonly isEncrypted: boolean }): EngineEndpoint['target'] {
  const socketPath = /^unix:\/\/(\/.+)$/.exec(text)?.[1];
  if (socketPath !== undefined) return { socketPath };
  const [, host, port] = /^(?:tcp|https?):\/\/(\[[^\]]+\]|[^:/]+)(?::(\d+))?\/?$/.exec(text) ?? [];
  if (host === undefined) throw invalid(text, 'must start with unix://, tcp:// or http://');
  return {
    host: host.replace(/^\[|\]$/g, ''),
    port: port === undefined ? (isEncrypted ? TLS_PORT : PLAIN_PORT) : Number(port),
  };
}

const invalid = (endpoint: string, problem: string) =>
  containersError(
    { code: 'ENGINE_ENDPOINT_INVALID', endpoint },
    `invalid engine endpoint ${JSON.stringify(endpoint)}: ${problem}`,
  );
