import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import type { ConsulClient } from '../client/consul-client.js';
import { readConsul } from '../client/read-consul.js';
import { ownerOf, type AgentService } from './agent-services.js';

interface RegistrationsDeps {
  readonly client: Pick<ConsulClient, 'read' | 'write'>;
  readonly logger: Logger;
}

const AGENT_ID = /^_nomad-(server|client)-/;
/** Leaves out the services of tasks, of which a node may have thousands. */
const filterBy = (field: string): string => `filter=${encodeURIComponent(`${field} matches "${AGENT_ID.source}"`)}`;

const KNOWN_SERVICES = v.record(
  v.string(),
  v.object({
    Service: v.string(),
    Tags: v.nullish(v.array(v.string()), []),
    Address: v.nullish(v.string(), ''),
    Port: v.nullish(v.number(), 0),
  }),
);
type KnownServices = v.InferOutput<typeof KNOWN_SERVICES>;

const KNOWN_CHECKS = v.record(v.string(), v.object({}));

/** The services of this agent in its Consul agent. Those of tasks and of other running agents are never touched. */
export class Registrations {
  readonly #deps: RegistrationsDeps;
  /** The registrations of this process, by id. Consul does not list all settings of checks, so they are compared here. */
  readonly #written = new Map<string, AgentService>();
  /** The ids that Consul may have: a write whose response was lost may have had its effect. */
  readonly #attempted = new Set<string>();
  #writing: Promise<void> = Promise.resolve();
  #isWithdrawn = false;
  #hasRemovedPredecessors = false;
  #isWarningRefused = false;

  constructor(deps: RegistrationsDeps) {
    this.#deps = deps;
  }

  /**
   * Registers what Consul lacks. One refused service does not hold back the others.
   * @returns the ids that it has registered
   * @throws the first error
   */
  async reconcile(wanted: readonly AgentService[]): Promise<readonly string[]> {
    const { client } = this.#deps;
    const known = await readConsul(client, `/v1/agent/services?${filterBy('ID')}`, KNOWN_SERVICES);
    const checks = await readConsul(client, `/v1/agent/checks?${filterBy('ServiceID')}`, KNOWN_CHECKS);
    if (this.#isWithdrawn) return [];
    for (const { ID } of wanted) if (Object.hasOwn(known, ID)) this.#attempted.add(ID);
    const missing = wanted.filter(
      (service) =>
        !isDeepStrictEqual(this.#written.get(service.ID), service) ||
        !isListed(service, known) ||
        !Object.hasOwn(checks, service.Checks[0].CheckID),
    );
    const writes = [...missing.map((service) => this.#register(service)), this.#removePredecessors(wanted, known)];
    this.#writing = awaitAllWrites(writes);
    await this.#writing;
    return missing.map(({ ID }) => ID);
  }

  /** Deregisters the services for good, which also removes their checks. @throws the first error */
  async withdraw(): Promise<void> {
    this.#isWithdrawn = true;
    // A registration that is under way could overtake its removal.
    await Promise.allSettled([this.#writing]);
    await awaitAllWrites(
      [...this.#attempted].map((id) =>
        this.#deregister(id).catch((error: unknown) => {
          if (this.#written.has(id)) throw error;
        }),
      ),
    );
  }

  async #register(service: AgentService): Promise<void> {
    const { client, logger } = this.#deps;
    const write = (body: AgentService): Promise<void> =>
      client.write('/v1/agent/service/register?replace-existing-checks=true', body);
    this.#attempted.add(service.ID);
    try {
      await write(service);
    } catch (error) {
      // Consul knows this field since 1.11, and refuses a value above that of `FailuresBeforeCritical`.
      const { FailuresBeforeWarning: warning, ...check } = service.Checks[0];
      if (warning === undefined || !errorMessage(error).includes('FailuresBeforeWarning')) throw error;
      if (!this.#isWarningRefused) {
        logger.warn('Consul refuses failures_before_warning, registering without it', { error: errorMessage(error) });
      }
      this.#isWarningRefused = true;
      await write({ ...service, Checks: [check] });
    }
    this.#written.set(service.ID, service);
  }

  /**
   * Removes what a killed agent has left at this agent's addresses, with another id or role. Only once, because two
   * running agents may advertise the same address, such as that of a load balancer.
   */
  async #removePredecessors(wanted: readonly AgentService[], known: KnownServices): Promise<void> {
    if (this.#hasRemovedPredecessors) return;
    const others = Object.entries(known).filter(([id]) => AGENT_ID.test(id) && !wanted.some(({ ID }) => ID === id));
    const owners = new Set([
      ...wanted.map(({ ID }) => ownerOf(ID)),
      ...others
        .filter(([, other]) => wanted.some(({ Address, Port }) => Address === other.Address && Port === other.Port))
        .map(([id]) => ownerOf(id)),
    ]);
    await awaitAllWrites(others.filter(([id]) => owners.has(ownerOf(id))).map(([id]) => this.#deregister(id)));
    this.#hasRemovedPredecessors = true;
  }

  #deregister(id: string): Promise<void> {
    return this.#deps.client.write(`/v1/agent/service/deregister/${encodeURIComponent(id)}`);
  }
}

function isListed({ ID, Name, Tags, Address, Port }: AgentService, known: KnownServices): boolean {
  return isDeepStrictEqual(known[ID], { Service: Name, Tags, Address, Port });
}

/** Waits for all writes, so that none overlaps the next attempt. @throws the first error */
async function awaitAllWrites(writes: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(writes);
  await Promise.all(writes);
}
