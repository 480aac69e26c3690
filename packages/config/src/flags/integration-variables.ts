import type { Environment } from '@steppe/runtime/internal';
import { errorMessage, goQuote, parseGoBool, Secret } from '@steppe/values';
import { configError } from '../errors.js';
import type { ConfigFiles } from '../load/config-files.js';
import { consulUrl, type ConsulSettings } from '../schema/consul-settings.js';
import type { VaultSettings } from '../schema/vault-settings.js';

/** Variables that Go's clients act on, and ours do not. Those that only format a command's output are left out. */
const IGNORED = {
  CONSUL: 'NAMESPACE PARTITION GRPC_ADDR GRPC_CACERT GRPC_CAPATH CACERT_PEM CLIENT_CERT_PEM CLIENT_KEY_PEM',
  VAULT: `PROXY_ADDR HTTP_PROXY CLIENT_TIMEOUT MAX_RETRIES RATE_LIMIT SRV_LOOKUP DISABLE_REDIRECTS HEADERS MFA WRAP_TTL
    CONFIG_PATH`,
};

/** A block, completed from the environment. */
export interface Completed<Settings> {
  readonly settings: Settings;
  /** Sentences without a prefix. */
  readonly warnings: readonly string[];
}

interface Context {
  readonly environment: Environment;
  /** Whether a file or a flag says if certificates are verified. */
  readonly isVerificationSet: boolean;
}

/** Fills what a `consul` block leaves open from the variables of Consul's own client. @throws CONFIG_INVALID */
export function completeConsul(
  block: ConsulSettings,
  { environment, isVerificationSet }: Context,
  files: ConfigFiles,
): Completed<ConsulSettings> {
  const variable = (name: string): string => environment[`CONSUL_${name}`] ?? '';
  const ssl = parseGoBool(variable('HTTP_SSL') || 'false');
  // Differs from Nomad, which continues without TLS.
  if (ssl === undefined) {
    throw configError({ code: 'CONFIG_INVALID', key: 'consul.ssl' }, notBoolean('CONSUL_HTTP_SSL', environment));
  }
  const { isOff, warnings } = verification('CONSUL_HTTP_SSL_VERIFY', false, isVerificationSet ? {} : environment);
  const [caPath, tlsServerName] = [variable('CAPATH'), variable('TLS_SERVER_NAME')];
  const tokenFile = variable('HTTP_TOKEN_FILE');
  const fileToken = block.token.isEmpty && tokenFile !== '' ? readToken(tokenFile, files) : undefined;
  const ofToken = fileToken === '' ? [`CONSUL_HTTP_TOKEN_FILE has no effect, because ${tokenFile} is empty.`] : [];
  const settings = {
    ...block,
    // As in Nomad, `ssl = false` does not override the variable.
    ssl: block.ssl || ssl,
    verifySsl: block.verifySsl && !isOff,
    token: block.token.isEmpty ? new Secret(fileToken || variable('HTTP_TOKEN')) : block.token,
    auth: block.auth.isEmpty ? new Secret(variable('HTTP_AUTH')) : block.auth,
    caFile: block.caFile || variable('CACERT'),
    certFile: block.certFile || variable('CLIENT_CERT'),
    keyFile: block.keyFile || variable('CLIENT_KEY'),
    ...(caPath !== '' && { caPath }),
    ...(tlsServerName !== '' && { tlsServerName }),
    ...(tokenFile !== '' && { tokenFile }),
  };
  const losesTls = /^https:/i.test(variable('HTTP_ADDR')) && consulUrl(settings)?.protocol === 'http:';
  const ofAddress = losesTls
    ? ['consul.address overrides the https:// of CONSUL_HTTP_ADDR. Set consul.ssl for TLS.']
    : [];
  return { settings, warnings: [...warnings, ...ofAddress, ...ofToken, ...ignoredVariables('CONSUL', environment)] };
}

/** Fills what a `vault` block leaves open from the TLS variables of Vault's own client. */
export function completeVault(
  block: VaultSettings,
  { environment, isVerificationSet }: Context,
): Completed<VaultSettings> {
  const variable = (name: string): string => environment[`VAULT_${name}`] ?? '';
  const { isOff, warnings } = verification('VAULT_SKIP_VERIFY', true, isVerificationSet ? {} : environment);
  const [caFile, caPem] = [variable('CACERT'), variable('CACERT_BYTES')];
  const cas = caFile === '' ? { caPath: variable('CAPATH'), ...(caPem !== '' && { caPem }) } : { caFile };
  const settings = {
    ...block,
    ...(block.caFile === '' && block.caPath === '' && cas),
    certFile: block.certFile || variable('CLIENT_CERT'),
    keyFile: block.keyFile || variable('CLIENT_KEY'),
    tlsServerName: block.tlsServerName || variable('TLS_SERVER_NAME'),
    tlsSkipVerify: block.tlsSkipVerify || isOff,
  };
  return { settings, warnings: [...warnings, ...ignoredVariables('VAULT', environment)] };
}

/** @param off - the value with which the variable turns verification off */
function verification(
  name: string,
  off: boolean,
  environment: Environment,
): { readonly isOff: boolean; readonly warnings: readonly string[] } {
  const value = parseGoBool(environment[name] || String(!off));
  // The variable may be left over in a shell, where no configuration shows it.
  if (value === off) return { isOff: true, warnings: [`${name} turns off the verification of certificates.`] };
  const warnings = value === undefined ? [`${notBoolean(name, environment)}. Certificates are verified.`] : [];
  return { isOff: false, warnings };
}

const notBoolean = (name: string, environment: Environment): string =>
  `${name} must be true or false, got ${goQuote(environment[name] ?? '')}`;

function ignoredVariables(program: keyof typeof IGNORED, environment: Environment): readonly string[] {
  const names = IGNORED[program].split(/\s+/).map((name) => `${program}_${name}`);
  const given = names.filter((name) => environment[name]);
  return given.length === 0 ? [] : [`These variables have no effect in Steppe: ${given.join(', ')}`];
}

function readToken(path: string, files: ConfigFiles): string {
  try {
    return files.readFile(path).trim();
  } catch (error) {
    const message = `CONSUL_HTTP_TOKEN_FILE: ${errorMessage(error)}`;
    throw configError({ code: 'CONFIG_INVALID', key: 'consul.token' }, message, error);
  }
}
