import type { Clock, Logger, Startable } from '@steppe/runtime';
import { contract, isReserved } from '@steppe/values/internal';
import { errorMessage, isSteppeError, SteppeError } from '@steppe/values';
import type { CallWatch } from '../contracts/call-watch.js';
import { contracts } from '../contracts/contracts.js';
import { withTimeLimits } from '../contracts/time-limits.js';
import { ExtensionWarnings } from './extension-warnings.js';
import { pointName } from './service-names.js';

const DEACTIVATION_TIMEOUT_MS = 5_000;

interface Deactivation {
  readonly origin: string;
  readonly service: string;
  readonly run: () => unknown;
}

interface DeactivationDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The instances that extensions and other added modules have created: where each comes from, and how it ends. */
export class AddedServices {
  readonly warnings = new ExtensionWarnings();
  readonly #origins = new WeakMap<object, string>();
  /** By type, for values that are not objects. */
  readonly #primitives = new Map<string, string>();
  readonly #deactivations: Deactivation[] = [];
  readonly #calls: CallWatch;
  /** Whether built-in modules can be told from added ones. They cannot if the program passes in both. */
  readonly knowsBuiltIns: boolean;
  #deactivated: Promise<void> | undefined;

  constructor(calls: CallWatch, { knowsBuiltIns }: { readonly knowsBuiltIns: boolean }) {
    this.#calls = calls;
    this.knowsBuiltIns = knowsBuiltIns;
  }

  created(origin: string, instance: unknown): void {
    if (Object(instance) === instance) this.#origins.set(instance as object, origin);
    else this.#primitives.set(typeof instance, origin);
  }

  /**
   * Holds a contribution to the contract of its point, unless it is built in.
   * @returns a view that also checks the results of its methods, and limits their time
   * @throws CONTRIBUTION_INVALID naming its origin
   */
  checked(point: unknown, value: unknown): unknown {
    const origin = Object(value) === value ? this.#origins.get(value as object) : this.#primitives.get(typeof value);
    const check = origin === undefined ? undefined : contracts().get(point);
    if (origin === undefined || check === undefined) return value;
    const place = contract.placeOf(origin, pointName(point), value);
    const view = withTimeLimits(point, check(value, place), place, this.#calls);
    const { name } = Object(value) as { readonly name?: unknown };
    if (this.knowsBuiltIns && typeof name === 'string' && isReserved(name)) this.warnings.nameReserved(place.subject);
    this.created(origin, view);
    return view;
  }

  /** `undefined` for what is built in. */
  originOf(instance: object): string | undefined {
    return this.#origins.get(instance);
  }

  runAtStop(origin: string, service: string, run: () => unknown): void {
    this.#deactivations.push({ origin, service, run });
  }

  /** The component, with its origin in its name and in the error of its start. */
  attributed(part: Startable): Startable {
    const origin = this.#origins.get(part);
    if (origin === undefined) return part;
    return {
      name: `${part.name} (${origin})`,
      phase: part.phase,
      get stopTimeoutMs(): number {
        return part.stopTimeoutMs ?? 0;
      },
      start: async (options) => {
        try {
          await part.start(options);
        } catch (cause) {
          const message = `${origin}: ${part.name} failed to start: ${errorMessage(cause)}`;
          throw isSteppeError(cause)
            ? new SteppeError(cause.detail, message, { cause })
            : new Error(message, { cause });
        }
      },
      stop: (options) => part.stop(options),
    };
  }

  /** Runs `@preDestroy` and `onDeactivation` once, for a service before those that it depends on. Never rejects. */
  deactivate(deps: DeactivationDeps): Promise<void> {
    return (this.#deactivated ??= this.#deactivate(deps));
  }

  async #deactivate({ clock, logger }: DeactivationDeps): Promise<void> {
    this.#calls.close();
    for (const { origin, service, run } of this.#deactivations.toReversed()) {
      try {
        await runWithTimeout(run, clock);
      } catch (error) {
        logger.error('failed to deactivate service', { origin, service, error: errorMessage(error) });
      }
    }
  }
}

function runWithTimeout(run: () => unknown, clock: Clock): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(DEACTIVATION_TIMEOUT_MS, () =>
      reject(new Error(`not finished after ${DEACTIVATION_TIMEOUT_MS} ms`)),
    );
    void Promise.resolve()
      .then(run)
      .finally(() => timer.cancel())
      .then(resolve, reject);
  });
}
