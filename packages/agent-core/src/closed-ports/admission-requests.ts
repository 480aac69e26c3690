import { namesServer, proveMembership } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { ADMISSION_PATH } from '@steppe/domain/internal';
import type { RpcTls } from '@steppe/rpc';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LRUCache, reservedName } from '@steppe/values/internal';
import type { PeerCertificate } from 'node:tls';
import * as v from 'valibot';
import { hostOf } from '../certificates/certificate-issuer.js';
import { likelyPorts } from '../certificates/server-source.js';
import type { RpcCertificates } from '../rpc/rpc-certificates.js';

interface AdmissionRequestsDeps {
  readonly config: Pick<AgentConfig, 'ports' | 'tls'>;
  readonly certificates: Pick<RpcCertificates, 'current'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Attempt {
  readonly nextMs: number;
  readonly answer: boolean | string;
}

const TIMEOUT_MS = 5_000;
/**
 * The pause between requests to a server. It is longer after a reply, because a server that has answered and still
 * cannot be reached has another problem.
 */
const PAUSE_MS = { unanswered: 2_000, answered: 10_000 };
/**
 * How long a caller waits for the reply. It is short, because the server may be down and the caller has others to try.
 */
const WAIT_MS = 1_500;
const MAX_HOSTS = 1_000;
const MAX_REPLY_BYTES = 4_096;
const ADMITTED = v.object({ ClosesPorts: v.literal(true) });

/**
 * Asks servers that this agent cannot reach to admit its address, in case they have `close_ports`. Every agent with TLS
 * does so, because it cannot know whether they have that setting.
 */
export class AdmissionRequests implements Startable {
  readonly name = reservedName('admission-requests');
  readonly phase: Phase = 'storage';
  readonly #deps: AdmissionRequestsDeps;
  readonly #attempts = new LRUCache<string, Attempt>({ max: MAX_HOSTS });
  readonly #stopping = new AbortController();

  constructor(deps: AdmissionRequestsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    // There is nothing to start, because requests are sent only after a connection has failed.
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the agent is stopping'));
  }

  /**
   * Sends a request, unless the last one is recent. Waits only briefly for the answer, and never rejects.
   * @param address - the server's address, with any of its ports
   * @param httpPort - the server's HTTP port, if it is known
   * @returns whether the server has just admitted this agent, or else the reason for its last refusal
   */
  async ask(address: string, httpPort?: number): Promise<boolean | string> {
    const { config, certificates, clock } = this.#deps;
    const tls = certificates.current;
    if (tls === undefined || !config.tls.http || this.#stopping.signal.aborted) return false;
    const host = hostOf(address);
    const askAt = async (port: number): Promise<boolean | string> => {
      const key = `${host} ${port}`;
      const last = this.#attempts.get(key);
      const refusal = typeof last?.answer === 'string' && last.answer;
      if (last !== undefined && clock.monotonic() < last.nextMs) return refusal;
      this.#attempts.set(key, { nextMs: Number.POSITIVE_INFINITY, answer: refusal });
      const attempt = await this.#request({ host, port }, tls);
      this.#attempts.set(key, attempt);
      return attempt.answer;
    };
    const answers = Promise.all((httpPort === undefined ? likelyPorts(config.ports) : [httpPort]).map(askAt));
    const deadline = { clock, timeoutMs: WAIT_MS, signals: [this.#stopping.signal] };
    return (await raceDeadline(deadline, () => answers).catch(() => [])).find(Boolean) ?? false;
  }

  async #request(server: { readonly host: string; readonly port: number }, own: RpcTls): Promise<Attempt> {
    const { clock, logger } = this.#deps;
    try {
      const { clientTls, httpRequest } = await import('@steppe/runtime/http/internal');
      const [ca, cert, key] = [String(own.ca), String(own.cert), String(own.key)];
      const tls = { ...clientTls({ ca, cert, key }), checkServerIdentity };
      const body = JSON.stringify(proveMembership(cert, key));
      const reply = await httpRequest(
        { ...server, tls, method: 'POST', path: ADMISSION_PATH, agent: false, body },
        { clock, timeoutMs: TIMEOUT_MS, signals: [this.#stopping.signal], maxBytes: MAX_REPLY_BYTES },
      );
      logger.debug('asked a server to admit this address', { ...server, status: reply.status });
      const text = reply.body.toString().trim();
      const answer = reply.status === 403 ? text : tryDecodeJson(ADMITTED, text) !== undefined;
      return { nextMs: clock.monotonic() + PAUSE_MS.answered, answer };
    } catch (error) {
      logger.debug('failed to ask a server to admit this address', { ...server, error: errorMessage(error) });
      return { nextMs: clock.monotonic() + PAUSE_MS.unanswered, answer: false };
    }
  }
}

const checkServerIdentity = (_: string, { subjectaltname }: PeerCertificate): Error | undefined =>
  namesServer(subjectaltname) ? undefined : new Error('its certificate is not for a server');
