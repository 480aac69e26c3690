import type { Fingerprint, Fingerprinter } from '@steppe/client';
import type { SecretProvider, SecretRequest } from '@steppe/extension';
import type { Clock, Logger } from '@steppe/runtime';
import { findExposure, raceDeadline, requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { InvalidCall } from '../calls/task-caller.js';
import type { ProgramProvider } from './program-provider.js';

type Providers = ReadonlyMap<string, ProgramProvider>;

const NAME = /^\w[\w.-]{0,63}$/;
const MAX_PROGRAMS = 32;
/** Below the node's limit for a fingerprinter, so that one program that hangs does not hide the others. */
const FINGERPRINT_MS = 8_000;
const [EXECUTABLE, WRITABLE_BY_ALL] = [0o111, 0o002];

export interface SecretProgramsOptions {
  /** `secrets` below `client.common_plugin_dir`; `undefined` for an agent without one. */
  readonly directory: string | undefined;
  /** The names of the other providers. */
  readonly taken: readonly string[];
  /** The variables that jobs may pass to every program. */
  readonly variables?: readonly string[] | undefined;
}

const attributeOf = (name: string): string => `plugins.secrets.${name}.version`;

/** The secret providers that are programs. They are found when the node starts, and again at each reload. */
export class SecretPrograms implements Fingerprinter {
  readonly name = 'secrets_plugins';
  readonly #options: SecretProgramsOptions;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  #providers: Promise<Providers> | undefined;
  /** All attributes that the node may have. */
  readonly #reported = new Set<string>();
  #onFound: ((fingerprint: Fingerprint) => void) | undefined;

  constructor(options: SecretProgramsOptions, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#options = options;
    this.#deps = deps;
  }

  async fingerprint(): Promise<Fingerprint> {
    const providers = await this.#ensureProviders();
    const attributes = Object.fromEntries([...providers].map(([name, { version }]) => [attributeOf(name), version]));
    for (const name of Object.keys(attributes)) this.#reported.add(name);
    return { attributes, removed: [...this.#reported].filter((name) => !(name in attributes)) };
  }

  async follow(found: (fingerprint: Fingerprint) => void): Promise<void> {
    this.#onFound = found;
  }

  async reload(): Promise<void> {
    if (this.#providers === undefined) return;
    // Reads use the earlier programs meanwhile.
    this.#providers = Promise.resolve(await this.#scan());
    const found = await this.fingerprint();
    if (this.#reported.size > 0) this.#onFound?.(found);
  }

  /** `undefined` if there is no such program. @throws InvalidCall if no program may get the request */
  async find(name: string, request: SecretRequest): Promise<SecretProvider | undefined> {
    // Without a fingerprint, `fingerprint.denylist` has turned the programs off.
    const provider = (await this.#providers)?.get(name);
    if (provider === undefined) return undefined;
    const allowlist = [...(provider.variables ?? []), ...(this.#options.variables ?? [])];
    const problem = (await import('./request-problem.js')).requestProblem(request, allowlist);
    if (problem !== undefined) throw new InvalidCall(`provider ${JSON.stringify(name)}: ${problem}`);
    return provider;
  }

  #ensureProviders(): Promise<Providers> {
    this.#providers ??= this.#scan();
    return this.#providers;
  }

  /** Never rejects. */
  async #scan(): Promise<Providers> {
    const { directory } = this.#options;
    if (directory === undefined) return new Map();
    const { logger } = this.#deps;
    const listing = requireMounts(directory).then(() => readdir(directory));
    const entries = await listing.catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') logger.warn('cannot list secret providers', { error: errorMessage(error) });
      return [];
    });
    const names = entries.filter((name) => !name.startsWith('.')).toSorted();
    if (names.length > MAX_PROGRAMS)
      logger.warn('ignoring surplus secret providers', { directory, limit: MAX_PROGRAMS });
    const found = await Promise.all(
      names.slice(0, MAX_PROGRAMS).map((name) =>
        this.#examine(directory, name).then(
          (provider) => [[name, provider] as const],
          (error: unknown) => {
            logger.warn('ignoring secret provider', { file: join(directory, name), error: errorMessage(error) });
            return [];
          },
        ),
      ),
    );
    return new Map(found.flat());
  }

  async #examine(directory: string, name: string): Promise<ProgramProvider> {
    if (!NAME.test(name)) throw new Error(`its name must match ${NAME.source}`);
    if (this.#options.taken.includes(name)) throw new Error('another provider has its name');
    const file = join(directory, name);
    const stats = await stat(file);
    if (!stats.isFile() || (stats.mode & EXECUTABLE) === 0) throw new Error('it is not an executable file');
    if (((await stat(directory)).mode & WRITABLE_BY_ALL) !== 0) throw new Error('every user may change its directory');
    checkOwner(file);
    const { loadProgramProvider } = await import('./program-provider.js');
    const provider = await raceDeadline({ clock: this.#deps.clock, timeoutMs: FINGERPRINT_MS }, (signal) =>
      loadProgramProvider(file, signal),
    );
    return {
      ...provider,
      async read(request, call) {
        // The program may have been installed again since the scan.
        checkOwner(file);
        return provider.read(request, call);
      },
    };
  }
}

/** @throws an `Error` if somebody other than root and the agent's user can replace a program */
function checkOwner(file: string): void {
  const exposure = findExposure(file, { uid: process.geteuid?.(), allowsSticky: true });
  if (exposure === undefined) return;
  const { path, owner } = exposure;
  throw new Error(
    owner === undefined ? `other users can write to ${path}; use chmod go-w` : `another user (${owner}) owns ${path}`,
  );
}
