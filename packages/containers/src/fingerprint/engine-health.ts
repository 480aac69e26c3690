import type { DriverInfo } from '@steppe/domain';
import { isSteppeError } from '@steppe/domain';
import type { Engine } from '../engine/engine.js';
import { fieldsAt, listAt, textAt } from '../engine/fields.js';

/** Responses of a healthy engine; those that failed or never arrived are `undefined`. */
export interface EngineFacts {
  readonly version: unknown;
  readonly info: unknown;
  readonly networks: unknown;
}

export interface HealthTexts {
  readonly healthy: string;
  /** The engine does not respond. */
  readonly unreachable: string;
  /** The endpoint cannot be used. */
  readonly invalid: string;
}

/** Timeouts for the ping, and then for the engine's details. A busy engine needs seconds for those. */
const PING = { timeoutMs: 4_000 };
const DESCRIPTION = { timeoutMs: 5_000 };
/** An engine may run many programs to collect its details, so they are only fetched at every nth check. */
const CHECKS_PER_DETAILS = 20;

/** Checks the health of the engine, and caches its latest responses. */
export class EngineHealth {
  readonly #engine: Engine;
  readonly #texts: HealthTexts;
  readonly #attributesOf: (facts: EngineFacts) => Readonly<Record<string, string>>;
  #facts: EngineFacts | undefined;
  #isHealthy = false;
  #checksSinceDetails = 0;

  constructor(
    engine: Engine,
    texts: HealthTexts,
    attributesOf: (facts: EngineFacts) => Readonly<Record<string, string>>,
  ) {
    this.#engine = engine;
    this.#texts = texts;
    this.#attributesOf = attributesOf;
  }

  get isHealthy(): boolean {
    return this.#isHealthy;
  }

  /** Whether the kernel supports per-container swappiness, which cgroups v2 does not. */
  get hasSwappiness(): boolean {
    return textAt(this.#facts?.info, 'CgroupVersion') === '1';
  }

  async check(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    const engine = this.#engine;
    const known = this.#knownDetails();
    try {
      await engine.ping(PING);
      const [version, info, networks] = await Promise.allSettled([
        engine.version(DESCRIPTION),
        Promise.resolve(known?.info ?? engine.info(DESCRIPTION)),
        Promise.resolve(known?.networks ?? engine.networks(DESCRIPTION)),
      ]);
      if (version.status === 'rejected' && !isLate(version.reason)) throw version.reason;
      const before = this.#facts;
      this.#facts = {
        version: valueOf(version, before?.version),
        info: valueOf(info, before?.info),
        networks: valueOf(networks, before?.networks),
      };
      return this.#healthy(this.#facts);
    } catch (error) {
      return this.#unhealthy(error);
    }
  }

  #unhealthy(error: unknown): Omit<DriverInfo, 'updateTimeMs'> {
    this.#isHealthy = false;
    const isInvalid = isSteppeError(error, 'ENGINE_ENDPOINT_INVALID');
    return {
      attributes: {},
      detected: this.#facts !== undefined,
      healthy: false,
      healthDescription: isInvalid ? this.#texts.invalid : this.#texts.unreachable,
    };
  }

  #healthy(facts: EngineFacts): Omit<DriverInfo, 'updateTimeMs'> {
    this.#isHealthy = true;
    return {
      attributes: this.#attributesOf(facts),
      detected: true,
      healthy: true,
      healthDescription: this.#texts.healthy,
    };
  }

  /** The cached details of a healthy engine. */
  #knownDetails(): EngineFacts | undefined {
    this.#checksSinceDetails = this.#isHealthy ? (this.#checksSinceDetails + 1) % CHECKS_PER_DETAILS : 0;
    return this.#checksSinceDetails === 0 ? undefined : this.#facts;
  }
}

const isLate = (error: unknown): boolean => isSteppeError(error, 'ENGINE_TIMEOUT');

/** @param before - the previous response, which stays valid while the engine is too busy for a new one */
function valueOf(result: PromiseSettledResult<unknown>, before: unknown): unknown {
  if (result.status === 'fulfilled') return result.value;
  return isLate(result.reason) ? before : undefined;
}

/** Address of the node in the engine's default network; empty if unknown. */
export function bridgeAddress(networks: unknown): string {
  const bridge = listAt({ networks }, 'networks').find((network) => textAt(network, 'Name') === 'bridge');
  const [first] = listAt(bridge, 'IPAM', 'Config');
  return textAt(first, 'Gateway');
}

export const runtimes = (info: unknown): string => Object.keys(fieldsAt(info, 'Runtimes')).toSorted().join(',');
