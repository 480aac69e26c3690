import type { Clock, Random } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import dnsPacket, { type Answer, type Question } from 'dns-packet';
import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import { connect, isIPv6 } from 'node:net';
import { framed, readMessages } from '../transport/framing.js';
import type { Client } from '../transport/listener.js';
import { decodePacket, isReplyTo, isServerFailure, isTruncated } from '../transport/messages.js';
import { isHostName } from '../transport/records.js';

/** Before the next recursor is asked. The last one has the time that resolvers wait. */
const ATTEMPT_MS = 2_000;
const LAST_ATTEMPT_MS = 5_000;
/** Each query holds a socket. */
const MAX_QUERIES = 512;
const MAX_QUERIES_PER_CLIENT = 128;

export interface Recursor {
  readonly host: string;
  readonly port: number;
}

export interface ForwarderDeps {
  readonly recursors: () => readonly Recursor[];
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Passes queries to the node's recursors. It has no cache, so one task cannot affect the answers that
 * another gets, and each query has a source port of its own.
 */
export class Forwarder {
  readonly #deps: ForwarderDeps;
  readonly #attempts = new Set<AbortScope>();
  /** The number of queries in flight, by client address. */
  readonly #clients = new Map<string, number>();
  /** The recursor that answered last, which is asked first, so that a dead one delays only one query. */
  #preferred: Recursor | undefined;
  #isStopped = false;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /** @returns the reply as it is; `undefined` if there is none, or the client has too many queries in flight */
  async forward(query: Buffer, { address, protocol }: Client): Promise<Buffer | undefined> {
    const count = this.#clients.get(address) ?? 0;
    if (count >= MAX_QUERIES_PER_CLIENT || this.#attempts.size >= MAX_QUERIES) return undefined;
    this.#clients.set(address, count + 1);
    try {
      return await this.#askInTurn(query, protocol === 'tcp' ? askByTcp : askByUdp);
    } finally {
      const left = (this.#clients.get(address) ?? 1) - 1;
      if (left === 0) this.#clients.delete(address);
      else this.#clients.set(address, left);
    }
  }

  /** The address records of a name, with the aliases that lead to them; `undefined` if no recursor knows. */
  async resolveAddresses(question: Question, { address }: Client): Promise<readonly Answer[] | undefined> {
    const id = Math.floor(this.#deps.random.next() * 0x1_0000);
    const query = dnsPacket.encode({ type: 'query', id, flags: dnsPacket.RECURSION_DESIRED, questions: [question] });
    let reply = await this.forward(query, { address, protocol: 'udp' });
    if (reply !== undefined && isTruncated(reply)) reply = await this.forward(query, { address, protocol: 'tcp' });
    if (reply === undefined || isServerFailure(reply)) return undefined;
    return decodePacket(reply)?.answers?.filter(
      (record) =>
        isHostName(record.name) && (record.type === 'CNAME' ? isHostName(record.data) : record.type === question.type),
    );
  }

  stop(): void {
    this.#isStopped = true;
    for (const attempt of this.#attempts) attempt.abort();
  }

  async #askInTurn(query: Buffer, ask: typeof askByUdp): Promise<Buffer | undefined> {
    const { clock, recursors } = this.#deps;
    const isPreferred = ({ host, port }: Recursor): boolean =>
      host === this.#preferred?.host && port === this.#preferred.port;
    const ordered = recursors().toSorted((a, b) => Number(isPreferred(b)) - Number(isPreferred(a)));
    let failure: Buffer | undefined;
    for (const recursor of ordered) {
      if (this.#isStopped) break;
      const attempt = new AbortScope({ clock, timeoutMs: recursor === ordered.at(-1) ? LAST_ATTEMPT_MS : ATTEMPT_MS });
      this.#attempts.add(attempt);
      const reply = await ask(query, recursor, attempt.signal).catch(() => undefined);
      this.#attempts.delete(attempt);
      attempt.release();
      if (reply !== undefined && !isServerFailure(reply)) {
        // A recursor that has failed for one name keeps its position in the list.
        if (failure === undefined) this.#preferred = recursor;
        return reply;
      }
      failure = reply ?? failure;
    }
    return failure;
  }
}

async function askByUdp(query: Buffer, { host, port }: Recursor, signal: AbortSignal): Promise<Buffer | undefined> {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4').on('error', () => undefined);
  try {
    // A connected socket receives only from the recursor, and learns at once if its port is closed.
    socket.connect(port, host);
    await once(socket, 'connect', { signal });
    socket.send(query);
    for await (const [message] of on(socket, 'message', { signal }) as AsyncIterable<[Buffer]>) {
      if (isReplyTo(query, message)) return message;
    }
    return undefined;
  } finally {
    socket.close();
  }
}

async function askByTcp(query: Buffer, recursor: Recursor, signal: AbortSignal): Promise<Buffer | undefined> {
  const socket = connect({ ...recursor, signal }).on('error', () => undefined);
  try {
    socket.write(framed(query));
    for await (const message of readMessages(socket, 65_535)) if (isReplyTo(query, message)) return message;
    return undefined;
  } finally {
    socket.destroy();
  }
}
