import { SCHEDULER_TYPES } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import { abortable, DutyService } from '@steppe/runtime/internal';
import type { WorkerPool } from '@steppe/scheduler';

interface SchedulingMonitorDeps {
  readonly pool: Pick<WorkerPool, 'configuration'>;
  /** RPC addresses of the other running servers; `undefined` while they are not known. */
  readonly others: () => readonly string[] | undefined;
  /** Fetches {@link SchedulingMonitor.ownTypes} of another server. */
  readonly ask: (address: string, options: { readonly signal: AbortSignal }) => Promise<readonly string[]>;
  readonly isBrokerPaused: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const INTERVAL_MS = 2_000;

/** Warns about settings with which evaluations stay pending in the whole region. */
export class SchedulingMonitor extends DutyService {
  readonly name = 'scheduling-monitor';
  readonly #deps: SchedulingMonitorDeps;
  /** The answers of the other servers in the last poll, by address. */
  #answers: ReadonlyMap<string, readonly string[] | undefined> = new Map();
  #logged: readonly string[] = [];

  constructor(deps: SchedulingMonitorDeps) {
    super({ task: 'ask the servers for their schedulers', intervalMs: INTERVAL_MS }, deps);
    this.#deps = deps;
  }

  /** The evaluation types that the workers of this server process. */
  get ownTypes(): readonly string[] {
    const { numSchedulers, enabledSchedulers } = this.#deps.pool.configuration();
    return numSchedulers === 0 ? [] : enabledSchedulers;
  }

  get workerWarning(): string | undefined {
    const others = this.#othersToAsk();
    if (others === undefined) return undefined;
    // A server that has not answered is assumed to run all schedulers.
    const types = [...this.ownTypes, ...others.flatMap((address) => this.#answers.get(address) ?? SCHEDULER_TYPES)];
    if (types.length === 0) {
      return 'no jobs are scheduled and no garbage is collected: num_schedulers is 0 on every running server';
    }
    const missing = missingFrom(types);
    if (missing.length === 0) return undefined;
    return `jobs of type ${missing.join(', ')} are not scheduled: enabled_schedulers omits them on every running server whose num_schedulers is above 0`;
  }

  get brokerWarning(): string | undefined {
    return this.#deps.isBrokerPaused()
      ? 'no jobs are scheduled: the eval broker is paused by PauseEvalBroker in the scheduler configuration'
      : undefined;
  }

  /** `undefined` if this server schedules everything itself, as most do. */
  #othersToAsk(): readonly string[] | undefined {
    return missingFrom(this.ownTypes).length === 0 ? undefined : this.#deps.others();
  }

  protected async round(signal: AbortSignal): Promise<void> {
    const others = this.#othersToAsk() ?? [];
    const asked = others.map((address) => this.#deps.ask(address, { signal }).catch(() => undefined));
    const answers = await abortable(Promise.all(asked), signal);
    this.#answers = new Map(others.map((address, index) => [address, answers[index]]));
    this.#logNewWarnings();
  }

  #logNewWarnings(): void {
    const warnings = [this.workerWarning, this.brokerWarning].filter((warning) => warning !== undefined);
    for (const warning of warnings) if (!this.#logged.includes(warning)) this.#deps.logger.warn(warning);
    this.#logged = warnings;
  }
}

const missingFrom = (types: readonly string[]): readonly string[] =>
  SCHEDULER_TYPES.filter((type) => !types.includes(type));
