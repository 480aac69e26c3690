import { TOLERATED } from '@steppe/extension/internal';
import type { Logger } from '@steppe/runtime';
import { contract, type Tolerate } from '@steppe/values/internal';

const NAME_TAKEN = 'an extension keeps a name that is now built in';
const NAME_RESERVED = 'an extension has a reserved name';
const MEMBERS_LACKING = 'a service of an extension lacks members';

type Warning = readonly [message: string, problem: string];

/** The mistakes and taken names that were found when an agent was composed, by agent. */
export const START_WARNINGS: WeakMap<object, readonly string[]> = new WeakMap();

/** Logs what is wrong with added modules, once for each problem. The log has no sinks until the agent is composed. */
export class ExtensionWarnings {
  readonly #tolerant = new Map<string, Tolerate>();
  readonly #given = new Set<string>();
  readonly #early: Warning[] = [];
  #logger: Logger | undefined;

  /** The problems that were found while the agent was composed. */
  get atStart(): readonly string[] {
    return this.#early.map(([, problem]) => problem);
  }

  /** Makes the mistakes of an origin warnings instead of errors. */
  tolerate(origin: string): void {
    if (this.#tolerant.has(origin)) return;
    this.#tolerant.set(
      origin,
      contract.onceEach((problem) => this.#warn([TOLERATED, problem])),
    );
  }

  /** `undefined` in strict mode. */
  toleranceOf(origin: string): Tolerate | undefined {
    return this.#tolerant.get(origin);
  }

  /** A warning in either mode, because the name was free when the extension was written. @param what - such as `HealthCheck "disk"` */
  nameTaken(origin: string, what: string, reserved: string): void {
    this.#warnOnce([
      NAME_TAKEN,
      `${origin}: ${what} has the name of a built-in, which is now reachable as ${reserved}`,
    ]);
  }

  /** @param subject - such as `extension "acme": HealthCheck "steppe.disk"` */
  nameReserved(subject: string): void {
    this.#warnOnce([
      NAME_RESERVED,
      `${subject} has a prefix that is reserved for built-ins; a later version may need this name`,
    ]);
  }

  /** A warning in either mode, because releases have run with such services. */
  membersLacking(problem: string): void {
    this.#warnOnce([MEMBERS_LACKING, problem]);
  }

  connect(logger: Logger): void {
    this.#logger = logger;
    for (const warning of this.#early) this.#warn(warning);
  }

  #warnOnce(warning: Warning): void {
    if (this.#given.has(warning[1])) return;
    this.#given.add(warning[1]);
    this.#warn(warning);
  }

  #warn(warning: Warning): void {
    if (this.#logger === undefined) this.#early.push(warning);
    else this.#logger.warn(warning[0], { problem: warning[1] });
  }
}
