import { diffConfig, reloadedConfig, type AgentConfig } from '@steppe/config';
import type { Logger } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';

/**
 * Contribution point: a service that can apply new settings while it runs. Called in bind order after the configuration
 * has been read and validated. If one rejects, the error is logged, the other services are still called, and the reload
 * fails.
 */
export interface Reloadable {
  /** Identifies the service in logs. */
  readonly name: string;
  /** Whether to reload the service also when the agent has renewed its certificate. Default false. */
  readonly usesTlsFiles?: boolean;
  /** Rejects settings that the service cannot apply. All services are checked before the first one is reloaded. */
  check?(config: AgentConfig): Promise<void>;
  reload(config: AgentConfig): Promise<void>;
}

/** Reads all configuration sources again. Rejects if they are invalid. */
export type ConfigSource = () => Promise<AgentConfig>;

export interface ReloaderDeps {
  readonly read: ConfigSource;
  /** Digests of files that settings name, by setting; a reload also applies new content. */
  readonly files: (config: AgentConfig) => ReadonlyMap<string, string>;
  readonly logger: Logger;
}

/** Handles SIGHUP and `PUT /v1/agent/reload`. Reloads run one at a time, in order. */
export class Reloader {
  readonly #read: ConfigSource;
  readonly #filesOf: ReloaderDeps['files'];
  readonly #logger: Logger;
  #files: ReadonlyMap<string, string>;
  #services: readonly Reloadable[] = [];
  #current: AgentConfig;
  readonly #queue = new SerialQueue();

  constructor(initial: AgentConfig, deps: ReloaderDeps) {
    this.#current = initial;
    this.#read = deps.read;
    this.#filesOf = deps.files;
    this.#files = deps.files(initial);
    this.#logger = deps.logger;
  }

  /** Sets the services to reload. They are created later, because some of them can request a reload themselves. */
  attach(services: readonly Reloadable[]): void {
    this.#services = services;
  }

  /** The current configuration: the one at startup, with the settings that later reloads changed. */
  get config(): AgentConfig {
    return this.#current;
  }

  /**
   * Resolves when every service has been reloaded. If the configuration is unreadable or invalid, this is logged and
   * the current one stays; the call fails only with `rejectsInvalid`.
   * @throws the problem with a file that the configuration names; nothing has changed then
   * @throws the first error of a service
   */
  reload({ rejectsInvalid = false }: { readonly rejectsInvalid?: boolean } = {}): Promise<void> {
    return this.#queue.run(() => this.#reload(rejectsInvalid));
  }

  /**
   * Runs `replace` between reloads, and applies the TLS files with the current settings. The configuration is not read,
   * because it may have edits that nobody has asked to apply.
   * @throws the first error of `replace` or of a service
   */
  replaceTlsFiles(replace: (config: AgentConfig) => Promise<void>): Promise<void> {
    return this.#queue.run(() => this.#replaceTlsFiles(replace));
  }

  async #replaceTlsFiles(replace: (config: AgentConfig) => Promise<void>): Promise<void> {
    await replace(this.#current);
    const services = this.#services.filter(({ usesTlsFiles }) => usesTlsFiles === true);
    for (const service of services) await service.check?.(this.#current);
    for (const service of services) await service.reload(this.#current);
    this.#files = this.#filesOf(this.#current);
  }

  async #reload(rejectsInvalid: boolean): Promise<void> {
    let config: AgentConfig;
    try {
      config = await this.#read();
    } catch (error) {
      this.#logger.error('failed to read configuration, keeping the current one', { error: errorMessage(error) });
      if (rejectsInvalid) throw error;
      return;
    }
    const { reloadable, restart } = diffConfig(this.#current, config);
    const effective = reloadedConfig(this.#current, config);
    await this.#check(effective);
    this.#current = effective;
    let failure: unknown;
    for (const service of this.#services) {
      try {
        await service.reload(effective);
      } catch (error) {
        this.#logger.error('failed to apply reloaded configuration', {
          part: service.name,
          error: errorMessage(error),
        });
        failure ??= error;
      }
    }
    const changed = [...new Set([...reloadable, ...this.#detectChangedFiles()])];
    this.#logger.info('configuration reloaded', { changed, needs_restart: restart });
    if (failure !== undefined) throw failure;
  }

  /** Settings whose files have other content than at the last reload. */
  #detectChangedFiles(): readonly string[] {
    const before = this.#files;
    this.#files = this.#filesOf(this.#current);
    return [...this.#files].filter(([setting, digest]) => before.get(setting) !== digest).map(([setting]) => setting);
  }

  async #check(config: AgentConfig): Promise<void> {
    for (const service of this.#services) {
      try {
        await service.check?.(config);
      } catch (error) {
        this.#logger.error('failed to check reloaded configuration, keeping the current one', {
          part: service.name,
          error: errorMessage(error),
        });
        throw error;
      }
    }
  }
}
