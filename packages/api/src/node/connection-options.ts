import type { Loose } from '../operation-types.js';
import type { Environment } from './proxy.js';

/** Address of an agent, and the credentials to use. */
export interface ConnectionOptions {
  /** `http://`, `https://` or `unix://` URL. */
  readonly address: string;
  readonly token: string;
  readonly region: string;
  readonly namespace: string;
  readonly caCert: string;
  readonly caPath: string;
  readonly clientCert: string;
  readonly clientKey: string;
  readonly tlsServerName: string;
  readonly tlsSkipVerify: boolean;
  /** `user:password` of HTTP basic authentication. */
  readonly httpAuth: string;
  /** Environment from which the proxy variables are read. */
  readonly environment: Environment;
}

/** The strings that Go's `ParseBool` accepts. */
const FLAGS: ReadonlyMap<string, boolean> = new Map([
  ...['1', 't', 'true'].map((text) => [text, true] as const),
  ...['0', 'f', 'false'].map((text) => [text, false] as const),
]);
const DEFAULT_ADDRESS = 'http://127.0.0.1:4646';

/** `STEPPE_<name>`, else `NOMAD_<name>`, else empty. */
function clientVariable(environment: Environment, name: string): string {
  return environment[`STEPPE_${name}`] ?? environment[`NOMAD_${name}`] ?? '';
}

/** Options from flags, then variables, then defaults. @throws an `Error` naming a variable that is not a boolean */
export function connectionOptions(
  flags: Loose<Partial<ConnectionOptions>>,
  environment: Environment,
): ConnectionOptions {
  const pick = (flag: string | undefined, name: string): string =>
    flag === undefined || flag === '' ? clientVariable(environment, name) : flag;
  const address = pick(flags.address, 'ADDR');
  return {
    address: address === '' ? DEFAULT_ADDRESS : address,
    token: pick(flags.token, 'TOKEN'),
    region: pick(flags.region, 'REGION'),
    namespace: pick(flags.namespace, 'NAMESPACE'),
    caCert: pick(flags.caCert, 'CACERT'),
    caPath: pick(flags.caPath, 'CAPATH'),
    clientCert: pick(flags.clientCert, 'CLIENT_CERT'),
    clientKey: pick(flags.clientKey, 'CLIENT_KEY'),
    tlsServerName: pick(flags.tlsServerName, 'TLS_SERVER_NAME'),
    tlsSkipVerify: flags.tlsSkipVerify === true || skipVerify(environment),
    httpAuth: clientVariable(environment, 'HTTP_AUTH'),
    environment,
  };
}

function skipVerify(environment: Environment): boolean {
  const text = clientVariable(environment, 'SKIP_VERIFY');
  const value = text === '' ? false : FLAGS.get(text.toLowerCase());
  if (value === undefined) throw new Error(`NOMAD_SKIP_VERIFY must be a boolean, got "${text}"`);
  return value;
}
