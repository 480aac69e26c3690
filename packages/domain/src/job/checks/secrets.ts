import { goQuote } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { TaskIdentity } from '../identity.js';
import type { TaskSecret, VaultAccess } from '../secrets.js';
import type { Task } from '../task.js';
import { DEFAULT_IDENTITY } from '../task-identities.js';
import { partProblems, repeatedNames } from './problem-text.js';
import { CHOICES } from '../choices.js';

const VAULT_CHANGE_MODES: ReadonlySet<string> = new Set(CHOICES.tokenChange);
const IDENTITY_CHANGE_MODES: ReadonlySet<string> = new Set(['', ...VAULT_CHANGE_MODES]);
const IDENTITY_NAME = /^[a-zA-Z0-9-_]{1,128}$/;
const SECRET_NAME = /^[a-zA-Z0-9_]{1,128}$/;
const MIN_TTL_MS = 1_000;
/** Providers that need no plugin. */
const BUILT_IN_PROVIDERS: ReadonlySet<string> = new Set(['nomad', 'vault']);

export function vaultProblems({ changeMode, changeSignal }: VaultAccess): readonly string[] {
  const problems: string[] = [];
  if (!VAULT_CHANGE_MODES.has(changeMode)) problems.push(`Unknown change mode ${goQuote(changeMode)}`);
  if (changeMode === 'signal' && changeSignal === '') {
    problems.push('Signal must be specified when using change mode "signal"');
  }
  return partProblems('Vault validation failed: ', problems);
}

/** Problems with the identities of a task, including the default one. */
export const identityProblems = ({ identity, identities }: Pick<Task, 'identity' | 'identities'>): readonly string[] =>
  [
    ...(identity === undefined ? [] : [{ ...identity, name: identity.name || DEFAULT_IDENTITY }]),
    ...identities,
  ].flatMap((each) => partProblems(`Identity ${goQuote(each.name)} is invalid: `, problemsOfIdentity(each)));

function problemsOfIdentity(identity: TaskIdentity): readonly string[] {
  const { name, audience, changeMode, changeSignal, file, filepath, ttlMs } = identity;
  const problems: string[] = [];
  // The name is part of a file name and of a variable name.
  if (!IDENTITY_NAME.test(name))
    problems.push(`invalid name ${goQuote(name)}. Must match regex ${IDENTITY_NAME.source}`);
  if (audience.includes('')) {
    problems.push(`an empty string is an invalid audience (${audience.indexOf('') + 1})`);
  }
  if (!IDENTITY_CHANGE_MODES.has(changeMode)) problems.push(`invalid change_mode: ${changeMode}`);
  else if (changeMode === 'signal' && changeSignal === '') {
    problems.push('change_signal must be specified when using change_mode="signal"');
  } else if (changeMode !== 'signal' && changeSignal !== '') {
    problems.push(`can only use change_signal=${goQuote(changeSignal)} with change_mode="signal"`);
  }
  if (ttlMs < 0) problems.push('ttl must be >= 0');
  // Tokens contain times in whole seconds.
  else if (ttlMs > 0 && ttlMs < MIN_TTL_MS) problems.push(`ttl must be at least 1s, got ${formatDurationMs(ttlMs)}`);
  if (filepath !== '' && !file) problems.push('file parameter must be true in order to specify filepath');
  return problems;
}

/** Problems with the secrets that are fetched for a task. */
export function secretProblems({ secrets, vault }: Pick<Task, 'secrets' | 'vault'>): readonly string[] {
  return [
    ...repeatedNames(secrets.map(({ name }) => name)).map(({ name }) => `Duplicate secret ${goQuote(name)} found`),
    ...secrets
      .filter(({ provider }) => provider === 'vault' && vault === undefined)
      .map(({ name }) => `Secret ${goQuote(name)} has provider "vault" but no vault block`),
    ...secrets.flatMap((secret) =>
      partProblems(`Secret ${goQuote(secret.name)} is invalid: `, problemsOfSecret(secret)),
    ),
  ];
}

function problemsOfSecret({ name, provider, path, config, env }: TaskSecret): readonly string[] {
  const problems: string[] = [];
  if (!SECRET_NAME.test(name)) problems.push(`secret name must match regex ${SECRET_NAME.source}`);
  if (provider === '') problems.push('secret provider cannot be empty');
  if (path === '') problems.push('secret path cannot be empty');
  if (provider === 'nomad' && Object.keys(env).length > 0) problems.push('nomad provider cannot use the env block');
  if (provider !== '' && !BUILT_IN_PROVIDERS.has(provider) && Object.keys(config).length > 0) {
    problems.push(`custom plugin provider ${provider} cannot use the config block`);
  }
  if ([false, 'false'].some((value) => value === config['error_on_missing_key']))
    problems.push('remove error_on_missing_key, because a task never gets a reference in place of a missing key');
  return problems;
}
