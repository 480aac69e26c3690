import { isIngress } from '@steppe/domain/internal';
import { silentLogger, type Clock, type Random } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import type { Instance } from '../catalog/service-source.js';
import { Responder } from '../responder.js';
import { Forwarder } from '../tasks/forwarder.js';
import { readLocalSubnets, TaskAddresses } from '../tasks/task-addresses.js';
import { Listener } from '../transport/listener.js';
import { Zone } from '../zone/zone.js';
import type { FromAgent, NameServerSettings, ToAgent } from './protocol.js';
import { ServiceCopy } from './service-copy.js';

/** How long a lookup waits for the agent, if the copy has the service and if it does not. */
const AGENT_WAIT_MS = { known: 250, unknown: 4_500 };
/** Measured as JSON. */
const MAX_RECENT_BYTES = 2 * 2 ** 20;

interface NameServerDeps {
  readonly clock: Clock;
  readonly random: Random;
}

type Found = readonly Instance[] | undefined;
type AgentReply = Extract<FromAgent, { kind: 'found' }>;

/** Answers the queries of tasks. It asks the agent for services, and uses its own copy when the agent cannot answer. */
export class NameServer {
  readonly #deps: NameServerDeps;
  readonly #copy = new ServiceCopy();
  readonly #forwarder: Forwarder;
  readonly #queue = new SerialQueue();
  readonly #lookups = new Map<number, (reply?: AgentReply) => void>();
  /** The current agent's last replies, so that it need not send a large service for each query. */
  readonly #recent = new LRUCache<string, AgentReply>({
    maxSize: MAX_RECENT_BYTES,
    sizeCalculation: (reply) => JSON.stringify(reply).length,
  });
  #lastId = 0;
  #send: ((message: ToAgent) => void) | undefined;
  #settings: NameServerSettings | undefined;
  #responder: Responder | undefined;
  #listener: Listener | undefined;

  constructor(deps: NameServerDeps) {
    this.#deps = deps;
    this.#forwarder = new Forwarder({ ...deps, recursors: () => this.#settings?.recursors ?? [] });
  }

  /** @param send - reaches the current agent; `undefined` while there is none */
  setAgent(send: ((message: ToAgent) => void) | undefined): void {
    this.#send = send;
    this.#recent.clear();
    for (const finish of this.#lookups.values()) finish();
  }

  receive(message: FromAgent): void {
    if (message.kind === 'names') this.#copy.setNames(message.namespace, message.names);
    else if (message.kind === 'service') this.#copy.setService(message.namespace, message);
    else if (message.kind === 'found') this.#lookups.get(message.id)?.(message);
    else if (message.kind === 'listen') {
      void this.#queue
        .run(() => this.#listen(message.settings))
        .then(
          () => this.#send?.({ kind: 'listening' }),
          (error: unknown) => this.#send?.({ kind: 'listening', error: errorMessage(error) }),
        );
    }
  }

  stop(): Promise<void> {
    this.setAgent(undefined);
    this.#forwarder.stop();
    return this.#queue.run(async () => this.#listener?.close());
  }

  async #listen(settings: NameServerSettings): Promise<void> {
    const { clock } = this.#deps;
    if (settings.host !== this.#settings?.host) {
      await this.#listener?.close();
      this.#listener = undefined;
    }
    this.#settings = settings;
    const addresses = new TaskAddresses(() => [...settings.subnets, ...readLocalSubnets()], clock);
    this.#responder = new Responder({
      ...this.#deps,
      zone: new Zone(settings, { ...this.#deps, catalog: { lookup: (name, only) => this.#lookUp(name, only) } }),
      metrics: { incrCounter: (metric, _, labels) => this.#send?.({ kind: 'count', metric, labels }) },
      forwarder: this.#forwarder,
      isLocal: (address) => addresses.includes(address),
      servesTasks: true,
    });
    this.#listener ??= await Listener.open(settings, {
      respond: async (message, client) => this.#responder?.respond(message, client),
      clock,
      logger: silentLogger,
    });
  }

  async #lookUp(name: string, only: string | undefined): Promise<Found> {
    const { namespaces = [], shareShortNames = false } = this.#settings ?? {};
    const matching = namespaces.filter((each) => only === undefined || each.toLowerCase() === only);
    const copied = (): Found =>
      only !== undefined && isIngress(only, name)
        ? this.#copy.get(only, name)
        : this.#copy.lookup(name, shareShortNames ? matching : matching.slice(0, 1));
    if (this.#send === undefined) return copied();
    const id = (this.#lastId += 1);
    const key = `${only ?? ''}.${name}`;
    const recent = this.#recent.get(key);
    return new Promise((resolve) => {
      const finish = (reply?: AgentReply): void => {
        timer.cancel();
        this.#lookups.delete(id);
        if (reply?.instances !== undefined && reply.instances.length > 0) this.#recent.set(key, reply);
        const isUnchanged = reply?.version !== undefined && reply.version === recent?.version;
        resolve((isUnchanged ? recent : reply)?.instances ?? copied());
      };
      const timer = this.#deps.clock.setTimer(AGENT_WAIT_MS[copied() === undefined ? 'unknown' : 'known'], finish);
      this.#lookups.set(id, finish);
      this.#send?.({ kind: 'lookup', id, name, namespace: only, version: recent?.version });
    });
  }
}
