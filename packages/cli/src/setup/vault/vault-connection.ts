import { defaultAgentConfig } from '@steppe/config';
import { completeVault, vaultTlsWarnings, vaultUrl } from '@steppe/config/internal';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { SystemClock } from '@steppe/runtime';
import { causeOf, VaultClient, VaultRefusal, type VaultApi, type VaultRequest } from '#vault-client';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import type { CliIo } from '../../shared/cli-io.js';

type Environment = CliIo['environment'];

const DEFAULT_ADDRESS = 'https://127.0.0.1:8200';
const FIRST_TIMEOUT_MS = 10_000;

const SEAL_STATUS = v.object({ sealed: v.boolean(), initialized: v.fallback(v.boolean(), true) });

/** Vault, with the token of an administrator. */
export class VaultConnection {
  /** Without credentials. */
  readonly address: string;
  readonly #api: VaultApi;
  readonly #token: string;

  private constructor(address: string, api: VaultApi, token: string) {
    this.address = address;
    this.#api = api;
    this.#token = token;
  }

  /** Uses the variables of Vault's own command line. Rejects unless Vault answers and is unsealed. */
  static async open(io: Pick<CliIo, 'environment' | 'writeError'>): Promise<VaultConnection> {
    const { environment } = io;
    const source = environment['VAULT_AGENT_ADDR'] ? 'VAULT_AGENT_ADDR' : 'VAULT_ADDR';
    const { settings, warnings } = settingsOf(environment[source] || DEFAULT_ADDRESS, environment);
    for (const warning of [...warnings, ...vaultTlsWarnings(settings, source)]) io.writeError(`Warning: ${warning}\n`);
    const address = settings.address.replace(/(^|\/\/)[^/]*@/, '$1');
    if (vaultUrl(settings) === undefined) throw new Error(`${source} must be a URL, such as ${DEFAULT_ADDRESS}`);
    const api = new VaultClient(settings, { clock: new SystemClock() });
    const status = await api
      .send({ method: 'GET', path: 'sys/seal-status', timeoutMs: FIRST_TIMEOUT_MS })
      .catch((error: unknown) => {
        throw new Error(`Cannot reach Vault: ${causeOf(error)}\nCheck ${source}, and VAULT_CACERT for a private CA.`);
      });
    const { sealed, initialized } = decodeValue(SEAL_STATUS, status, {
      describe: () => `${address} is not a Vault. Check ${source}.`,
    });
    if (!initialized) {
      throw new Error(`Vault at ${address} is not initialized. Run \`vault operator init\` first.`);
    }
    if (sealed) throw new Error(`Vault at ${address} is sealed. Run \`vault operator unseal\` first.`);
    return new VaultConnection(address, api, await readToken(environment));
  }

  /** The `data` of an object; `undefined` if it does not exist. */
  async read(path: string): Promise<unknown> {
    try {
      return (await this.#api.send({ method: 'GET', path, token: this.#token }))['data'];
    } catch (error) {
      if (error instanceof VaultRefusal && error.status === 404) return undefined;
      throw failure(`read ${path}`, error);
    }
  }

  /** @param body - must contain no secret, because errors may quote it */
  write(path: string, body: Readonly<Record<string, unknown>>): Promise<void> {
    return this.#change(`write ${path}`, { method: 'PUT', path, body, publicKeys: Object.keys(body) });
  }

  delete(path: string): Promise<void> {
    return this.#change(`delete ${path}`, { method: 'DELETE', path });
  }

  async #change(action: string, request: VaultRequest): Promise<void> {
    await this.#api.send({ ...request, token: this.#token }).catch((error: unknown) => {
      throw failure(action, error);
    });
  }
}

function failure(action: string, error: unknown): Error {
  const isDenied = error instanceof VaultRefusal && error.status === 403;
  const advice = isDenied ? '\nVAULT_TOKEN must be a valid token that may manage auth methods and policies.' : '';
  return new Error(`Cannot ${action}: ${causeOf(error)}${advice}`, { cause: error });
}

function settingsOf(address: string, environment: Environment): ReturnType<typeof completeVault> {
  const [defaults] = defaultAgentConfig().vault;
  if (defaults === undefined) throw new Error('the default configuration has no vault block');
  const namespace = environment['VAULT_NAMESPACE'] ?? '';
  return completeVault({ ...defaults, address, namespace }, { environment, isVerificationSet: false });
}

/** `vault login` saves its token in the home directory. */
async function readToken({ VAULT_TOKEN, HOME }: Environment): Promise<string> {
  const saved = async (): Promise<string> => (HOME ? readFile(join(HOME, '.vault-token'), 'utf8').catch(() => '') : '');
  const token = (VAULT_TOKEN || (await saved())).trim();
  if (token === '') throw new Error('There is no token for Vault. Set VAULT_TOKEN, or run `vault login`.');
  return token;
}
