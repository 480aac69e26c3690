import type { Logger } from '@steppe/runtime';
import type { Fingerprint, Fingerprinter } from '../fingerprint/fingerprinter.js';
import { allowlist, denylist, warnAboutUnknownNames } from './permitted-names.js';

type Attributes = Fingerprint['attributes'];

/** Nomad's names for built-in fingerprinters, where they differ. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['kernel', 'host'],
  ['os', 'host'],
  ['signals', 'signal'],
]);

/** Attributes for which Nomad has a separate fingerprinter, and the one that reports them in Steppe, if any. */
const PARTS: readonly { readonly name: string; readonly prefix: string; readonly owner?: string }[] = [
  { name: 'cgroup', prefix: 'os.cgroups.', owner: 'os' },
  { name: 'plugins_cni', prefix: 'plugins.cni.', owner: 'bridge' },
  { name: 'host_volume_plugins', prefix: 'plugins.host_volume.' },
];

/** Nomad's fingerprinters that an agent may lack. Denying one causes no warning. */
const NOMAD_ONLY: ReadonlySet<string> = new Set([
  'cni',
  'consul',
  'env_aws',
  'env_azure',
  'env_digitalocean',
  'env_gce',
  'landlock',
  'secrets_plugins',
  'vault',
]);

const namesOf = (name: string): readonly string[] => [name, ALIASES.get(name) ?? name];

const filtered = (attributes: Attributes, keep: (key: string) => boolean): Attributes =>
  Object.fromEntries(Object.entries(attributes).filter(([key]) => keep(key)));

/** Applies `fingerprint.allowlist` and `fingerprint.denylist`, which take both Nomad's and Steppe's names. */
export class FingerprintLists {
  readonly #allowed: ReadonlySet<string>;
  readonly #denied: ReadonlySet<string>;

  /** @param options - `client.options` */
  constructor(options: Readonly<Record<string, string>>) {
    this.#allowed = allowlist('fingerprint', options) ?? new Set();
    this.#denied = denylist('fingerprint', options) ?? new Set();
  }

  /** Returns the fingerprinters to run, each limited to its permitted attributes. */
  select(fingerprinters: readonly Fingerprinter[]): readonly Fingerprinter[] {
    return fingerprinters.flatMap((fingerprinter): readonly Fingerprinter[] => {
      const { name } = fingerprinter;
      const isPermitted = this.#permits(namesOf(name));
      const part = PARTS.find(({ owner }) => owner === name);
      if (part === undefined || this.#permits([name, part.name]) === isPermitted) {
        return isPermitted ? [fingerprinter] : [];
      }
      // Either the part or the rest is permitted.
      const limit = (found: Fingerprint): Fingerprint => ({
        ...(isPermitted && found),
        attributes: filtered(found.attributes, (key) => key.startsWith(part.prefix) !== isPermitted),
      });
      return [
        {
          name,
          fingerprint: async () => limit(await fingerprinter.fingerprint()),
          follow: async (found, options) => fingerprinter.follow?.((later) => found(limit(later)), options),
        },
      ];
    });
  }

  denies(name: string): boolean {
    return this.#denied.has(name);
  }

  /** Removes denied attributes that come from drivers or volume plugins instead of a fingerprinter. */
  withoutDenied(attributes: Attributes): Attributes {
    return filtered(
      attributes,
      (key) => !PARTS.some(({ name, prefix }) => this.denies(name) && key.startsWith(prefix)),
    );
  }

  warnAboutUnknownNames(fingerprinters: readonly Fingerprinter[], logger: Logger): void {
    const own = fingerprinters.flatMap(({ name }) => namesOf(name));
    const parts = PARTS.filter(({ owner }) => owner === undefined || own.includes(owner));
    const known = [...new Set([...own, ...parts.map(({ name }) => name)])];
    const denied = [...this.#denied].filter((name) => !NOMAD_ONLY.has(name));
    warnAboutUnknownNames('fingerprint.allowlist', { names: this.#allowed, known }, logger);
    warnAboutUnknownNames('fingerprint.denylist', { names: denied, known }, logger);
  }

  /** Whether one of the names of a fingerprinter is allowed, and none is denied. */
  #permits(names: readonly string[]): boolean {
    const isAllowed = this.#allowed.size === 0 || names.some((name) => this.#allowed.has(name));
    return isAllowed && !names.some((name) => this.denies(name));
  }
}
