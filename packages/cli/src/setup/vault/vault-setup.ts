import { errorMessage } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import { jsonField } from '../../shared/json-field.js';
import type { KeySource } from './key-source.js';
import type { VaultConnection } from './vault-connection.js';
import {
  methodOf,
  MOUNT,
  MOUNT_PATH,
  mountAccessor,
  NAME,
  POLICY_PATH,
  policyOf,
  ROLE,
  type VaultObject,
} from './vault-objects.js';

interface VaultSetupDeps {
  readonly vault: VaultConnection;
  readonly say: (text: string) => void;
  /** Rejects unless the user agrees. */
  readonly confirm: (question: string) => Promise<void>;
}

/** Creates and removes the objects in Vault with which tasks log in. */
export class VaultSetup {
  readonly #deps: VaultSetupDeps;

  constructor(deps: VaultSetupDeps) {
    this.#deps = deps;
  }

  /** Creates what is missing. Objects with other settings stay as they are, unless `overwrite` is set. */
  async create(keys: KeySource, overwrite: boolean): Promise<void> {
    const { vault } = this.#deps;
    const isMounted = (await mountAccessor(vault)) !== undefined;
    const method = methodOf(keys);
    if (await this.#isDue(method, isMounted ? await vault.read(method.path) : undefined, overwrite)) {
      await this.#writeMethod(method, keys, isMounted);
    }
    const accessor = await mountAccessor(vault);
    if (accessor === undefined) throw new Error(`The auth method "${MOUNT}" has disappeared from Vault.`);
    for (const object of [policyOf(accessor), ROLE]) {
      if (await this.#isDue(object, await vault.read(object.path), overwrite)) await this.#write(object);
    }
  }

  async destroy(): Promise<void> {
    const { vault, say, confirm } = this.#deps;
    const method = `the JWT auth method "${MOUNT}" with all its roles and the tokens that it has issued`;
    const found = [
      ...((await mountAccessor(vault)) === undefined ? [] : [{ title: method, path: MOUNT_PATH }]),
      ...((await vault.read(POLICY_PATH)) === undefined ? [] : [{ title: `the policy "${NAME}"`, path: POLICY_PATH }]),
    ];
    if (found.length === 0) return say(`Vault at ${vault.address} has nothing to remove.`);
    await confirm(`Remove ${found.map(({ title }) => title).join(', and ')}?`);
    for (const { title, path } of found) {
      await vault.delete(path);
      say(`Removed ${title}.`);
    }
  }

  /** Whether to write an object. Shows it, and asks for consent. @param stored - `undefined` if it does not exist */
  async #isDue({ title, settings }: VaultObject, stored: unknown, overwrite: boolean): Promise<boolean> {
    const { say, confirm } = this.#deps;
    if (stored !== undefined) {
      const differing = Object.keys(settings).filter((key) => !isSame(jsonField(stored, key), settings[key]));
      if (differing.length === 0 || !overwrite) {
        const difference = ` It differs in ${differing.join(', ')}; pass -overwrite to replace it.`;
        say(`Kept ${title}, which already exists.${differing.length === 0 ? '' : difference}`);
        return false;
      }
    }
    const { policy } = settings;
    const shown = typeof policy === 'string' ? policy.trimEnd() : JSON.stringify(settings, undefined, 2);
    say(`\nThis is ${title}:\n\n${shown}\n`);
    await confirm(`${stored === undefined ? 'Create' : 'Replace'} ${title}?`);
    return true;
  }

  async #write({ title, path, settings }: VaultObject): Promise<void> {
    await this.#deps.vault.write(path, settings);
    this.#deps.say(`Wrote ${title}.`);
  }

  async #writeMethod(method: VaultObject, { url }: KeySource, isMounted: boolean): Promise<void> {
    const { vault } = this.#deps;
    if (!isMounted) await vault.write(MOUNT_PATH, { type: 'jwt', description: 'Workload identities of tasks' });
    try {
      await this.#write(method);
    } catch (error) {
      // If this fails too, the next run configures the mount that it finds.
      if (!isMounted) await vault.delete(MOUNT_PATH).catch(() => undefined);
      if (!/jwks/i.test(errorMessage(error))) throw error;
      throw new Error(`${errorMessage(error)}\n${keysAdvice(url)}`, { cause: error });
    }
  }
}

const isSame = (stored: unknown, wanted: unknown): boolean =>
  typeof stored === 'string' && typeof wanted === 'string'
    ? stored.trim() === wanted.trim()
    : isDeepStrictEqual(stored, wanted);

const keysAdvice = (url: string): string =>
  `Vault cannot get the cluster's keys from ${url}; its log has the cause.
Pass -jwks-url with an address of an agent that Vault can reach. With https, the agent's certificate must be valid for
that address and signed by the CA of -jwks-ca-file, and tls.verify_https_client must be off.`;
