import { namesServer, proveMembership } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { ADMISSION_PATH } from '@steppe/domain/internal';
import type { RpcTls } from '@steppe/rpc';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { LRUCache, reservedName } from '@steppe/values/internal';
import type { PeerCertificate } from 'node:tls';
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
  readonly refusal?: string | undefined;
}

const TIMEOUT_MS = 5_000;
/** A server that answers and still cannot be reached has another problem, such as too much load. */
const PAUSE_MS = { unanswered: 2_000, answered: 10_000 };
const MAX_HOSTS = 1_000;
const MAX_REPLY_BYTES = 4_096;

/**
 * Asks servers that this agent cannot reach to admit its address, in case they have `close_ports`. Every agent with TLS
 * does so, because it cannot know that.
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
    // The first failure starts a request.
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the agent is stopping'));
  }

  /**
   * Starts a request, unless the last one is recent.
   * @param address - of any port of the server
   * @param httpPort - of the server, if that is known
   * @returns why the server has refused the last request, if it has
   */
  ask(address: string, httpPort?: number): string | undefined {
    const { config, certificates, clock } = this.#deps;
    const tls = certificates.current;
    if (tls === undefined || !config.tls.http || this.#stopping.signal.aborted) return undefined;
    const host = hostOf(address);
    const ports = httpPort === undefined ? likelyPorts(config.ports) : [httpPort];
    return ports
      .map((port) => {
        const key = `${host} ${port}`;
        const { nextMs = Number.NEGATIVE_INFINITY, refusal } = this.#attempts.get(key) ?? {};
        if (clock.monotonic() < nextMs) return refusal;
        this.#attempts.set(key, { nextMs: Number.POSITIVE_INFINITY, refusal });
        void this.#request({ host, port }, tls).then((attempt) => this.#attempts.set(key, attempt));
        return refusal;
      })
      .find((refusal) => refusal !== undefined);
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
      const refusal = reply.status === 403 ? reply.body.toString().trim() : undefined;
      return { nextMs: clock.monotonic() + PAUSE_MS.answered, refusal };
    } catch (error) {
      logger.debug('failed to ask a server to admit this address', { ...server, error: errorMessage(error) });
      return { nextMs: clock.monotonic() + PAUSE_MS.unanswered };
    }
  }
}

const checkServerIdentity = (_: string, { subjectaltname }: PeerCertificate): Error | undefined =>
  namesServer(subjectaltname) ? undefined : new Error('its certificate is not for a server');
