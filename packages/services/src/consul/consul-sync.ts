import { readConsul, statusIn, type ConsulClient } from '#consul-client';
import { jsonMap } from '@steppe/domain/decoding/internal';
import { Backoff, Deferred, type Clock, type Logger } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import type { CheckState } from '../checks/check-state.js';
import { CHECK_ID_PREFIX } from './consul-check-id.js';
import { KNOWN_SERVICE, SERVICE_ID_PREFIX, type ConsulService, type KnownService } from './consul-service.js';
import { isDifferent } from './service-difference.js';
import { isOfAnotherNode, withOwner, type ServiceOwner } from './service-owner.js';

export interface ConsulSyncDeps {
  readonly client: Pick<ConsulClient, 'read' | 'write'>;
  /** Default: services get no mark, as with Nomad. */
  readonly owner?: ServiceOwner | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const PERIOD_MS = 30_000;
/** Step of the linear backoff after failures. */
const RETRY_MS = 1_000;
const MAX_SEARCH_MS = 20_000;
const FAULT = 'the services of tasks cannot be registered in Consul';
/** Grace period for registrations that this node does not know, because their tasks may still be recovered. */
const RECOVERY_GRACE_MS = 60_000;
/** Maximum age of cached check states, milliseconds. */
const STATES_MS = 500;

const KNOWN_CHECK = v.object({ CheckID: v.string(), ServiceID: v.string(), Status: v.string() });
type KnownCheck = v.InferOutput<typeof KNOWN_CHECK>;

const KNOWN_CHECKS = jsonMap(KNOWN_CHECK);
const KNOWN_SERVICES = jsonMap(KNOWN_SERVICE);

/** The input of one sync. */
interface Plan {
  readonly wanted: ReadonlyMap<string, ConsulService>;
  /** Services that are already up to date in Consul. */
  readonly kept: ReadonlySet<ConsulService>;
}

/**
 * Reconciles the Consul agent with this node's services, and deregisters those that it has left behind.
 */
export class ConsulSync {
  readonly #deps: ConsulSyncDeps;
  readonly #wanted = new Map<string, ConsulService>();
  /** Services that this node has removed, and Consul may still have. */
  readonly #removed = new Set<string>();
  readonly #pause: WakeableSleep;
  readonly #found = new Deferred<void>();
  #states: ReadonlyMap<string, CheckState> = new Map();
  #statesMs = Number.NEGATIVE_INFINITY;
  /** The errors of the last sync, which have been logged. */
  #failures: ReadonlySet<string> = new Set();
  #waiting: Deferred<void>[] = [];
  #hasChanged = false;
  #isReachable = false;
  #isOutageLogged = false;
  #isEnding = false;
  #keepMs = Number.POSITIVE_INFINITY;
  #running: Promise<void> | undefined;

  constructor(deps: ConsulSyncDeps) {
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
  }

  /** Resolves when Consul has responded for the first time. */
  get found(): Promise<void> {
    return this.#found.promise;
  }

  start(): void {
    this.#keepMs = this.#deps.clock.monotonic() + RECOVERY_GRACE_MS;
    this.#running = this.#run();
  }

  /** Flushes the latest changes, if Consul is reachable, and stops. The services stay registered. */
  async stop(): Promise<void> {
    this.#isEnding = true;
    this.#pause.wake();
    await this.#running;
  }

  /**
   * Replaces services. Resolves when the sync has succeeded or failed; at once if Consul was unreachable before.
   * Failures are retried.
   */
  async replace(ids: Iterable<string>, services: readonly ConsulService[]): Promise<void> {
    for (const id of ids) {
      this.#wanted.delete(id);
      this.#removed.add(id);
    }
    for (const service of services) {
      this.#wanted.set(service.ID, withOwner(service, this.#deps.owner));
      this.#removed.delete(service.ID);
    }
    this.#hasChanged = true;
    const done = new Deferred<void>();
    if (this.#isReachable) this.#waiting.push(done);
    else done.resolve();
    this.#pause.wake();
    await done.promise;
  }

  /** The latest state of a check; `pending` if Consul does not know it. Calling this keeps the states fresh. */
  pollState(checkId: string): CheckState {
    const { clock } = this.#deps;
    if (this.#isReachable && !this.#isEnding && clock.monotonic() >= this.#statesMs + STATES_MS) {
      this.#statesMs = clock.monotonic();
      // The next sync notices that Consul is unreachable.
      void this.#readChecks().catch(() => undefined);
    }
    return this.#states.get(checkId) ?? 'pending';
  }

  async #run(): Promise<void> {
    if (await this.#find()) {
      for (let failures = 0; ; ) {
        const isLast = this.#isEnding;
        if (isLast && !this.#hasChanged) break;
        failures = (await this.#sync()) ? 0 : failures + 1;
        // Consul answers 400 to an invalid service, which is a mistake of its job and no fault of this agent.
        const isWorking = this.#isReachable && [...this.#failures].every((error) => statusIn(error) === '400');
        this.#deps.logger.faults?.set(this, isWorking ? undefined : FAULT);
        if (isLast) break;
        await this.#pause.wait(failures === 0 ? PERIOD_MS : Math.min(failures * RETRY_MS, PERIOD_MS));
      }
    }
    this.#isReachable = false;
    this.#release();
  }

  /** Waits for the Consul agent. @returns whether it responded before the stop */
  async #find(): Promise<boolean> {
    const { client, logger } = this.#deps;
    const backoff = new Backoff({ baseMs: RETRY_MS, maxMs: MAX_SEARCH_MS });
    while (!this.#isEnding) {
      try {
        await client.read('/v1/agent/self');
        this.#isReachable = true;
        this.#found.resolve();
        return true;
      } catch (error) {
        logger.faults?.set(this, FAULT);
        if (backoff.failures === 0 && !this.#isEnding)
          logger.warn('waiting for Consul', { error: errorMessage(error) });
        await this.#pause.wait(backoff.next());
      }
    }
    return false;
  }

  /** @returns whether Consul is up to date now */
  async #sync(): Promise<boolean> {
    const { logger } = this.#deps;
    const waiting = this.#waiting;
    this.#waiting = [];
    const hasChanged = this.#hasChanged;
    this.#hasChanged = false;
    try {
      const services = await readConsul(this.#deps.client, '/v1/agent/services', KNOWN_SERVICES);
      this.#isReachable = true;
      // Services that change during this sync belong to the next one.
      const wanted = new Map(this.#wanted);
      const tags = hasChanged ? 'compare' : 'keep';
      const isKept = (service: ConsulService): boolean => {
        const known = services[service.ID];
        return known !== undefined && !isDifferent(known, service, tags);
      };
      const kept = new Set([...wanted.values()].filter(isKept));
      const failures = [
        ...(await this.#writeServices(services, { wanted, kept })),
        ...(await this.#writeChecks(await this.#readChecks(), { wanted, kept })),
      ];
      this.#isOutageLogged = false;
      this.#report(failures);
      if (failures.length === 0) return true;
    } catch (error) {
      if (!this.#isOutageLogged) logger.warn('failed to sync services with Consul', { error: errorMessage(error) });
      this.#isOutageLogged = true;
      this.#isReachable = false;
      this.#release();
    } finally {
      for (const each of waiting) each.resolve();
    }
    this.#hasChanged ||= hasChanged;
    return false;
  }

  /** Registers first and removes afterwards, so that a replaced service never has no instance. */
  async #writeServices(known: Readonly<Record<string, KnownService>>, { kept, wanted }: Plan) {
    const writes: (() => Promise<void>)[] = [];
    const { client } = this.#deps;
    for (const service of wanted.values()) {
      if (kept.has(service)) continue;
      const query = known[service.ID] === undefined ? '' : '?replace-existing-checks=true';
      writes.push(() => client.write(`/v1/agent/service/register${query}`, service));
    }
    for (const [id, service] of Object.entries(known)) {
      if (!id.startsWith(SERVICE_ID_PREFIX) || wanted.has(id)) continue;
      if (!this.#removed.has(id) && (this.#mayBeFound() || isOfAnotherNode(service, this.#deps.owner))) continue;
      writes.push(() => client.write(`/v1/agent/service/deregister/${encodeURIComponent(id)}`));
    }
    for (const id of this.#removed) if (known[id] === undefined) this.#removed.delete(id);
    return performWrites(writes);
  }

  /** Adds checks that services have lost, and removes those of earlier versions. */
  async #writeChecks(known: Readonly<Record<string, KnownCheck>>, { kept, wanted }: Plan) {
    const { client } = this.#deps;
    const writes: (() => Promise<void>)[] = [];
    for (const { Checks = [], ID: ServiceID } of kept) {
      for (const { CheckID: ID, ...fields } of Checks) {
        if (known[ID] !== undefined) continue;
        writes.push(() => client.write('/v1/agent/check/register', { ID, ServiceID, ...fields }));
      }
    }
    for (const { CheckID, ServiceID } of Object.values(known)) {
      const service = wanted.get(ServiceID);
      // Other checks belong to other agents, or go with their service.
      if (service === undefined) continue;
      const isWanted = service.Checks?.some((check) => check.CheckID === CheckID) === true;
      if (!CheckID.startsWith(CHECK_ID_PREFIX) || isWanted) continue;
      writes.push(() => client.write(`/v1/agent/check/deregister/${encodeURIComponent(CheckID)}`));
    }
    return performWrites(writes);
  }

  async #readChecks(): Promise<Readonly<Record<string, KnownCheck>>> {
    const checks = await readConsul(this.#deps.client, '/v1/agent/checks', KNOWN_CHECKS);
    this.#states = new Map(Object.values(checks).map(({ CheckID, Status }) => [CheckID, stateOf(Status)]));
    return checks;
  }

  #report(failures: readonly unknown[]): void {
    const errors = new Set(failures.map((error) => errorMessage(error)));
    for (const error of errors) {
      if (!this.#failures.has(error)) this.#deps.logger.warn('failed to update service in Consul', { error });
    }
    this.#failures = errors;
  }

  #mayBeFound(): boolean {
    return this.#deps.clock.monotonic() < this.#keepMs;
  }

  #release(): void {
    for (const each of this.#waiting.splice(0)) each.resolve();
  }
}

const stateOf = (status: string): CheckState => (status === 'passing' || status === 'warning' ? status : 'critical');

/** Performs all writes, one at a time. @returns the errors of those that failed */
async function performWrites(writes: readonly (() => Promise<void>)[]): Promise<readonly unknown[]> {
  const failures: unknown[] = [];
  for (const write of writes) {
    try {
      await write();
    } catch (error) {
      failures.push(error);
    }
  }
  return failures;
}
