import type { Metrics } from '@steppe/runtime';
import type { Question } from 'dns-packet';
import { DNS_METRICS } from './metrics.js';
import type { Forwarder } from './tasks/forwarder.js';
import type { Client } from './transport/listener.js';
import { decodeQuery, encodeReply, type Query, type Resolution } from './transport/messages.js';
import type { Zone } from './zone/zone.js';

export interface ResponderDeps {
  readonly zone: Zone;
  readonly metrics: Pick<Metrics, 'incrCounter'>;
  /** Only on the port for tasks, which refuses all other clients, and resolves all names. */
  readonly tasks?: {
    readonly includes: (address: string) => boolean;
    readonly forwarder: Pick<Forwarder, 'forward' | 'resolveAddresses'>;
  };
}

/** Turns a message into its reply. */
export class Responder {
  readonly #deps: ResponderDeps;

  constructor(deps: ResponderDeps) {
    this.#deps = deps;
  }

  /** @returns `undefined` for a message that is not a query */
  async respond(message: Buffer, client: Client): Promise<Buffer | undefined> {
    const { zone, tasks, metrics } = this.#deps;
    const query = decodeQuery(message);
    if (query === undefined) {
      metrics.incrCounter(DNS_METRICS.dropped);
      return undefined;
    }
    if (tasks?.includes(client.address) === false) return this.#reply(query, { rcode: 'REFUSED' }, client);
    if (tasks !== undefined && query.name !== undefined && zone.domainOf(query.name) === undefined) {
      const reply = await tasks.forwarder.forward(message, client);
      if (reply === undefined) return this.#reply(query, { rcode: 'SERVFAIL' }, client);
      metrics.incrCounter(DNS_METRICS.forwarded);
      return reply;
    }
    const { question, problem } = query;
    if (question === undefined || problem !== undefined)
      return this.#reply(query, { rcode: problem ?? 'FORMERR' }, client);
    return this.#reply(query, await this.#resolve(question, client), client);
  }

  /** The resolvers of C libraries do not follow aliases themselves. */
  async #resolve(question: Question, client: Client): Promise<Resolution> {
    const { zone, tasks } = this.#deps;
    const resolution = await zone.resolve(question);
    const { outsideName: name, answers = [] } = resolution;
    if (name === undefined || tasks === undefined) return resolution;
    const rest = await tasks.forwarder.resolveAddresses({ name, type: question.type }, client);
    return rest === undefined ? { rcode: 'SERVFAIL' } : { ...resolution, answers: [...answers, ...rest] };
  }

  #reply(query: Query, resolution: Resolution, { protocol }: Client): Buffer {
    const { metrics, tasks } = this.#deps;
    const { rcode } = resolution;
    metrics.incrCounter(DNS_METRICS.answered, 1, { rcode });
    return encodeReply(query, resolution, { protocol, recurses: tasks !== undefined && rcode !== 'REFUSED' });
  }
}
