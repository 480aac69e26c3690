import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

interface ServiceLoadOptions {
  /** URL of an agent. */
  readonly api: string;
  readonly token?: string;
  readonly service: string;
}

interface Instance {
  readonly Address: string;
  readonly Port: number;
}

/** The interval between requests. */
const EVERY_MS = 20;
const TIMEOUT_MS = 30_000;

/**
 * Sends requests to a service at a constant rate, as a proxy would: to its registered instances in turn, and to the next
 * one only if the connection is refused. A request is lost if it breaks, or if no instance accepts it.
 */
export class ServiceLoad {
  /** The number of answers, by their body. */
  readonly answers = new Map<string, number>();
  /** Why requests were lost. */
  readonly losses: string[] = [];
  readonly #options: ServiceLoadOptions;
  readonly #open = new Set<Promise<void>>();
  readonly #running: Promise<void>;
  #sent = 0;
  #isStopped = false;

  constructor(options: ServiceLoadOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  get sent(): number {
    return this.#sent;
  }

  /** Resolves when all requests have ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    await Promise.all(this.#open);
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const request = this.#send(this.#sent)
        .then(
          (body) => void this.answers.set(body, (this.answers.get(body) ?? 0) + 1),
          (error: unknown) => void this.losses.push(String(error)),
        )
        .finally(() => this.#open.delete(request));
      this.#open.add(request);
      this.#sent += 1;
      await pause(EVERY_MS);
    }
  }

  async #send(turn: number): Promise<string> {
    const { api, token, service } = this.#options;
    const headers = token === undefined ? {} : { 'X-Nomad-Token': token };
    const listed = await fetch(`${api}/v1/service/${service}`, { headers });
    const instances = (await listed.json()) as readonly Instance[];
    const first = turn % Math.max(1, instances.length);
    for (const instance of [...instances.slice(first), ...instances.slice(0, first)]) {
      try {
        return await fetchBody(instance);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') throw error;
      }
    }
    throw new Error(`none of ${instances.length} instances accepts connections`);
  }
}

const fetchBody = ({ Address: host, Port: port }: Instance): Promise<string> =>
  new Promise((resolve, reject) => {
    const options = { host, port, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
    get(options, (response) => resolve(text(response))).on('error', reject);
  });
