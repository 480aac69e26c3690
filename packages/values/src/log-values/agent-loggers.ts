import { isObjectLiteral } from './field-redaction.js';
import type { Fields } from './read-fields.js';
import { Redactor } from './redactor.js';

/** The keys under which the API, its clients and the environment of a task have secrets as plain strings. */
export const AGENT_SECRET_KEYS: readonly string[] = [
  'SecretID',
  'OneTimeSecretID',
  'AuthToken',
  'BootstrapSecret',
  'LoginToken',
  'IntroductionToken',
  'SignedIdentities',
  'OIDCClientSecret',
  'PemKey',
  'ConsulToken',
  'VaultToken',
  'NOMAD_TOKEN',
  'NOMAD_HTTP_AUTH',
  'NOMAD_CLIENT_INTRO_TOKEN',
  'STEPPE_TOKEN',
  'STEPPE_CLIENT_INTRO_TOKEN',
  'STEPPE_JOIN_TOKEN',
  'STEPPE_CONNECTION',
  'STEPPE_BACKUP_PASSPHRASE',
  'STEPPE_SUDO_PASSWORD',
  'CONSUL_HTTP_AUTH',
  'CONSUL_HTTP_TOKEN',
  'CONSUL_TOKEN',
  'VAULT_TOKEN',
];

let redactor: Redactor | undefined;
const agentRedactor = (): Redactor => (redactor ??= new Redactor(AGENT_SECRET_KEYS));

/** Redacts fields for the loggers of an agent that have no hub, and therefore print with `util.inspect`. */
export const redactForInspection = (fields: Fields): Fields => agentRedactor().forInspection().fields(fields);

/** Adds the fields of a call to those of its logger. A spread alone would make a request or another instance look like plain data. */
export function mergeFields(bound: Fields, fields: Fields | undefined): Fields {
  const isInstance = typeof fields === 'object' && fields !== null && !isObjectLiteral(fields);
  return { ...bound, ...(isInstance ? agentRedactor().fields(fields) : fields) };
}
