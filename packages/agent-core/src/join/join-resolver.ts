import type { AgentConfig } from '@steppe/config';
import { isJoinQuery, providerEntries, redactJoinEntry, unknownJoinKeys } from '@steppe/config/internal';
import type { JoinProvider } from '@steppe/extension';
import { collectByKey, Deferred, type Clock, type Logger } from '@steppe/runtime';
import { raceDeadline, type Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';

interface JoinResolverDeps {
  readonly providers: readonly JoinProvider[];
  readonly environment: Environment;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Resolution {
  /** Hosts, with or without a port. */
  readonly addresses: readonly string[];
  /** One for each entry that has found nothing, without its secrets. */
  readonly errors: readonly string[];
}

/** How long addresses that have been found wait for slower entries. */
const GRACE_MS = 2_000;

/** Turns the entries of `retry_join` into addresses. Nothing else may pass an entry on, because it can hold secrets. */
export class JoinResolver {
  readonly #deps: JoinResolverDeps;
  readonly #providers: ReadonlyMap<string, JoinProvider>;
  /** The last outcome of each entry, so that only changes are logged. */
  readonly #outcomes = new Map<string, string>();
  /** By entry. A lookup that outlasts its search serves the next one. */
  readonly #lookups = new Map<string, Promise<Resolution>>();
  /** Held until the first search, because the log has no sinks while the agent is composed. */
  readonly #warnings: string[] = [];

  constructor(deps: JoinResolverDeps) {
    this.#deps = deps;
    this.#providers = collectByKey('JoinProvider', deps.providers, ({ name }) => name);
  }

  /** Checks what depends on the contributions. @throws an `Error` for an unknown provider */
  check(config: AgentConfig): void {
    for (const { place, provider, settings, hasFallback } of providerEntries(config)) {
      const found = this.#providers.get(provider);
      if (found === undefined && !hasFallback) {
        const known = [...this.#providers.keys()].join(', ');
        throw new Error(
          `${place}: provider=${provider} is unknown; use ${known}, or exec= with a program that prints the addresses`,
        );
      }
      if (found?.keys === undefined) continue;
      for (const warning of unknownJoinKeys(settings, found.keys)) this.#warnings.push(`${place}: ${warning}`);
    }
  }

  /** Looks all entries up again. Never rejects: one that fails or hangs does not affect the others. */
  async resolve(entries: readonly string[], signal: AbortSignal | undefined): Promise<Resolution> {
    for (const warning of this.#warnings.splice(0)) this.#deps.logger.warn(warning);
    const all = await this.#collect(entries, signal);
    return {
      addresses: [...new Set(all.flatMap(({ addresses }) => addresses))],
      errors: all.flatMap(({ errors }) => errors),
    };
  }

  async #collect(entries: readonly string[], signal: AbortSignal | undefined): Promise<readonly Resolution[]> {
    const finished = new Map<string, Resolution>();
    const found = new Deferred<void>();
    const all = Promise.all(
      entries.map(async (entry) => {
        const lookup = this.#lookups.get(entry) ?? this.#resolveOne(entry, signal);
        this.#lookups.set(entry, lookup);
        const resolution = await lookup;
        finished.set(entry, resolution);
        if (resolution.addresses.length > 0) found.resolve();
      }),
    );
    await Promise.race([all, found.promise]);
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: GRACE_MS }, () => all).catch(() => undefined);
    for (const entry of finished.keys()) this.#lookups.delete(entry);
    return entries.map(
      (entry) => finished.get(entry) ?? { addresses: [], errors: [`${redactJoinEntry(entry)}: no answer yet`] },
    );
  }

  async #resolveOne(secretEntry: string, signal: AbortSignal | undefined): Promise<Resolution> {
    if (!isJoinQuery(secretEntry)) return { addresses: [secretEntry], errors: [] };
    const { logger } = this.#deps;
    const entry = redactJoinEntry(secretEntry);
    try {
      const { runQuery } = await import('./run-query.js');
      const addresses = await runQuery(secretEntry, { ...this.#deps, providers: this.#providers, signal });
      const servers = addresses.toSorted().join(',');
      logger[this.#record(secretEntry, servers) ? 'info' : 'debug']('discovered servers', { entry, servers });
      return { addresses, errors: [] };
    } catch (cause) {
      const error = errorMessage(cause);
      const isNewFailure = signal?.aborted !== true && this.#record(secretEntry, error);
      logger[isNewFailure ? 'warn' : 'debug']('failed to discover servers', { entry, error });
      return { addresses: [], errors: [`${entry}: ${error}`] };
    }
  }

  /** @returns whether the outcome differs from the last */
  #record(entry: string, outcome: string): boolean {
    const last = this.#outcomes.get(entry);
    this.#outcomes.set(entry, outcome);
    return last !== outcome;
  }
}
