import type { DriverInfo } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import { errorMessage, isSteppeError } from '@steppe/values';
import { connectionProblem, NO_SOCKET } from '../engine/connection-problem.js';
import type { EngineInfo, EngineNetworks, EngineVersion, PodmanInfo } from '../engine/engine-replies.js';
import type { Engine } from '../engine/engine.js';
import { engineStatus } from '../errors.js';
import { engineAbilities, isPodman, isRootless, type EngineAbilities } from './engine-abilities.js';

/** Responses of a healthy engine; those that failed or never arrived are `undefined`. */
export interface EngineFacts {
  readonly version: EngineVersion | undefined;
  readonly info: EngineInfo | undefined;
  readonly networks: EngineNetworks | undefined;
  /** Only of a rootless Podman. */
  readonly podmanInfo: PodmanInfo | undefined;
}

export interface HealthTexts {
  readonly healthy: string;
  /** The engine does not respond. */
  readonly unreachable: string;
  /** The endpoint cannot be used. */
  readonly invalid: string;
}

export interface EngineHealthOptions {
  readonly texts: HealthTexts;
  readonly attributesOf: (facts: EngineFacts) => Readonly<Record<string, string>>;
  /** Whether the agent's configuration names the engine. */
  readonly isConfigured: boolean;
}

/** Timeouts for the ping, and then for the engine's details. A busy engine needs seconds for those. */
const PING = { timeoutMs: 4_000 };
const DESCRIPTION = { timeoutMs: 5_000 };
/** For the details, when a container is waiting for them. */
const NEEDED_DESCRIPTION = { timeoutMs: 60_000 };
/** An engine may run many programs to collect its details, so they are only fetched at every nth check. */
const CHECKS_PER_DETAILS = 20;
/** Causes that are logged for one outage, in case their text keeps changing. */
const MAX_LOGGED_CAUSES = 16;

const MAX_LENGTH = 200;

/** Checks the health of the engine, and caches its latest responses. */
export class EngineHealth {
  readonly #engine: Engine;
  readonly #options: EngineHealthOptions;
  readonly #logger: Logger;
  /** The causes that have been logged since the engine last responded. */
  readonly #logged = new Set<string>();
  #facts: EngineFacts | undefined;
  #isHealthy = false;
  #checksSinceDetails = 0;

  constructor(options: EngineHealthOptions, { engine, logger }: { readonly engine: Engine; readonly logger: Logger }) {
    this.#options = options;
    this.#engine = engine;
    this.#logger = logger;
  }

  get isHealthy(): boolean {
    return this.#isHealthy;
  }

  get abilities(): EngineAbilities {
    return engineAbilities(this.#facts?.info, this.#facts?.podmanInfo);
  }

  /** False while that is unknown. */
  get lacksSeccomp(): boolean {
    const isFilter = (option: string): boolean =>
      option.startsWith('name=seccomp') && !option.includes('profile=unconfined');
    const info = this.#facts?.info;
    return info?.OSType === 'linux' && !info.SecurityOptions.some(isFilter);
  }

  /** Waits for the details of an engine that was too busy for them in every check so far. Never rejects. */
  async completeAbilities(): Promise<void> {
    const facts = this.#facts;
    if (facts === undefined || facts.info !== undefined) return;
    const info = await this.#engine.info(NEEDED_DESCRIPTION).catch(() => undefined);
    if (info !== undefined) this.#facts = { ...facts, info };
  }

  async check(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    try {
      await this.#engine.ping(PING);
      this.#facts = await this.#describe();
      return this.#markHealthy(this.#facts);
    } catch (error) {
      return this.#markUnhealthy(error);
    }
  }

  async #describe(): Promise<EngineFacts> {
    const engine = this.#engine;
    const known = this.#knownDetails();
    const before = this.#facts;
    const namesApi = await engine.namesApi();
    const [version, info, networks] = await Promise.allSettled([
      engine.version(DESCRIPTION),
      Promise.resolve(known?.info ?? engine.info(DESCRIPTION)),
      Promise.resolve(known?.networks ?? engine.networks(DESCRIPTION)),
    ]);
    if (version.status === 'rejected' && !isLate(version.reason)) throw version.reason;
    // Any web server may answer a ping.
    if (version.status === 'fulfilled' && !version.value?.Version && !namesApi) {
      throw new Error('not a container engine: it reports no version');
    }
    const details = valueOf(info, undefined) ?? this.#facts?.info;
    const podmanInfo =
      isPodman(details) && isRootless(details)
        ? (known?.podmanInfo ?? (await engine.fetchPodmanInfo(DESCRIPTION).catch(() => before?.podmanInfo)))
        : undefined;
    return {
      version: valueOf(version, before?.version),
      info: details,
      networks: valueOf(networks, before?.networks),
      podmanInfo,
    };
  }

  #markUnhealthy(error: unknown): Omit<DriverInfo, 'updateTimeMs'> {
    const { texts, isConfigured } = this.#options;
    this.#isHealthy = false;
    const detected = this.#facts !== undefined;
    const isInvalid = isSteppeError(error, 'ENGINE_ENDPOINT_INVALID');
    const cause = isInvalid ? errorMessage(error) : `${this.#engine.address}: ${engineProblem(error)}`;
    if (!this.#logged.has(cause) && this.#logged.size < MAX_LOGGED_CAUSES) {
      this.#logged.add(cause);
      // Most machines have at most one of the engines.
      const isAbsent = !detected && !isConfigured && cause.endsWith(NO_SOCKET);
      if (isAbsent) this.#logger.info('no container engine found', { reason: cause });
      else this.#logger.warn('cannot reach the container engine', { error: cause });
    }
    const healthDescription = `${isInvalid ? texts.invalid : texts.unreachable}: ${cause}`;
    return { attributes: {}, detected, healthy: false, healthDescription };
  }

  #markHealthy(facts: EngineFacts): Omit<DriverInfo, 'updateTimeMs'> {
    const { texts, attributesOf } = this.#options;
    this.#isHealthy = true;
    this.#logged.clear();
    return { attributes: attributesOf(facts), detected: true, healthy: true, healthDescription: texts.healthy };
  }

  /** The cached details of a healthy engine. */
  #knownDetails(): EngineFacts | undefined {
    this.#checksSinceDetails = this.#isHealthy ? (this.#checksSinceDetails + 1) % CHECKS_PER_DETAILS : 0;
    return this.#checksSinceDetails === 0 ? undefined : this.#facts;
  }
}

const isLate = (error: unknown): boolean => isSteppeError(error, 'ENGINE_TIMEOUT');

/** @param before - the previous response, which stays valid while the engine is too busy for a new one */
function valueOf<T>(result: PromiseSettledResult<T>, before: T): T | undefined {
  if (result.status === 'fulfilled') return result.value;
  return isLate(result.reason) ? before : undefined;
}

/** Address of the node in the engine's default network; empty if unknown. */
export const bridgeAddress = (networks: EngineNetworks | undefined): string =>
  networks?.find(({ Name }) => Name === 'bridge')?.IPAM.Config[0]?.Gateway ?? '';

export const runtimes = (info: EngineInfo | undefined): string =>
  Object.keys(info?.Runtimes ?? {})
    .toSorted()
    .join(',');

/** Says in one line why a health check failed. */
function engineProblem(error: unknown): string {
  if (isSteppeError(error, 'ENGINE_UNREACHABLE')) return connectionProblem(error.cause);
  const status = engineStatus(error);
  if (status === 0) return errorMessage(error);
  const text = errorMessage(error).replace('Error response from daemon: ', '');
  if (status === 404) return 'not a container engine: it responds with status 404';
  if (text.includes('HTTP request to an HTTPS server')) return 'the engine needs TLS, which is not configured';
  // Proxies respond with whole pages.
  return text.startsWith('<')
    ? `status ${status}`
    : `status ${status}: ${text.split('\n', 1)[0]?.slice(0, MAX_LENGTH)}`;
}
