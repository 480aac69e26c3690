import type { OtlpSettings } from '@steppe/config/internal';
import { withoutSecrets } from '@steppe/extension/internal';
import { sleep, type Clock, type Logger, type Metrics } from '@steppe/runtime';
import { openHttpRequest, readBody, type HttpReply } from '@steppe/runtime/http/internal';
import { rateLimitedLogger, withDeadline } from '@steppe/runtime/internal';
import { readClientTls } from '@steppe/runtime/tls/internal';
import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';
import { BUILD } from '../identity/build.js';
import { proxyAgent } from '../proxy/proxy-agent.js';
import { decodePartialSuccess, decodeStatusMessage, encodeRequest, type ResourceLogs } from './otlp-messages.js';

type Source = 'tasks' | 'agent';

export interface OtlpExporterDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Metrics of the OTLP exporter, with the label `source`. */
export const OTLP_METRICS = {
  /** Counter: records that the receiver has accepted. */
  sent: 'otlp.sent',
  /** Counter: records that are lost, also with the label `reason`. */
  dropped: 'otlp.dropped',
} as const;

const LOGS_PATH = '/v1/logs';
const PROTOBUF = 'application/x-protobuf';
/** The receiver refuses these records themselves. */
const REFUSED: ReadonlySet<number> = new Set([400, 413, 422]);
/** A proxy would send the records to its own machine. */
const REQUEST_TIMEOUT_MS = 30_000;
const MAX_RETRY_AFTER_MS = 600_000;
const MAX_REPLY_BYTES = 64 * 1_024;
/** The record of a rejection is exported too, and may be rejected in turn. */
const LOG_RATE = { burst: 3, perSecond: 1 / 60 };

/** Sends log records with OTLP/HTTP, as gzipped protobuf. */
export class OtlpExporter {
  readonly #settings: OtlpSettings;
  readonly #deps: OtlpExporterDeps;
  readonly #url: URL;
  /** The end of the pause that the receiver has asked for, monotonic, by source. */
  readonly #pausedUntilMs = new Map<Source, number>();
  /** Each has its own rate limit. */
  readonly #loggers: Readonly<Record<Source, Logger>>;

  constructor(settings: OtlpSettings, deps: OtlpExporterDeps) {
    this.#settings = settings;
    this.#deps = deps;
    const limited = (): Logger => rateLimitedLogger(deps.logger, deps.clock, LOG_RATE);
    this.#loggers = { tasks: limited(), agent: limited() };
    this.#url = new URL(settings.endpoint);
    const path = this.#url.pathname.replace(/\/$/, '');
    this.#url.pathname = path.endsWith(LOGS_PATH) ? path : path + LOGS_PATH;
  }

  /** Makes one attempt. Rejects if the caller should repeat it, and resolves if the records were accepted or refused for good. */
  async export(source: Source, resources: readonly ResourceLogs[], signal: AbortSignal): Promise<void> {
    const { clock, metrics } = this.#deps;
    const logger = this.#loggers[source];
    const pauseMs = (this.#pausedUntilMs.get(source) ?? 0) - clock.monotonic();
    this.#pausedUntilMs.delete(source);
    if (pauseMs > 0) await sleep(clock, pauseMs, { signal });
    const reply = await this.#post(encodeRequest(resources), signal);
    const count = resources.reduce((sum, { records }) => sum + records.length, 0);
    const { rejected, message } = this.#outcome(source, reply, count);
    metrics.incrCounter(OTLP_METRICS.sent, count - rejected, { source });
    logger.faults?.set(`otlp.${source}`, rejected === 0 ? undefined : 'the OTLP receiver rejects log records');
    if (rejected > 0) {
      metrics.incrCounter(OTLP_METRICS.dropped, rejected, { source, reason: 'rejected' });
      logger.error('the OTLP receiver has rejected log records', { source, records: rejected, error: message });
    } else if (message !== '') logger.warn('the OTLP receiver has sent a warning', { source, warning: message });
  }

  /**
   * The specification repeats only after 429 and 502 to 504. But a wrong token or an outage must not discard a node's backlog.
   * @throws if the request should be repeated
   */
  #outcome(
    source: Source,
    { status, headers, body }: HttpReply,
    count: number,
  ): { readonly rejected: number; readonly message: string } {
    const isProtobuf = headers['content-type']?.startsWith(PROTOBUF) === true;
    const secrets = this.#settings.header.map(({ value }) => value.reveal());
    if (status >= 200 && status < 300) {
      if (headers['content-type']?.startsWith('text/html') === true && body.length > 0)
        throw new Error('the OTLP receiver answered with a web page: check otlp.endpoint and its headers');
      const { rejected, message } = decodePartialSuccess(isProtobuf ? body : new Uint8Array());
      return { rejected: Math.min(rejected, count), message: withoutSecrets(message, secrets) };
    }
    const text = withoutSecrets(isProtobuf ? decodeStatusMessage(body) : body.toString(), secrets).trim();
    const message = `the ${status === 407 ? 'proxy' : 'OTLP receiver'} answered ${status}${text === '' ? '' : `: ${text}`}`;
    if (REFUSED.has(status)) return { rejected: count, message };
    // A redirect is not followed, because the headers are meant for this endpoint. Repeating it keeps the records.
    const { clock } = this.#deps;
    this.#pausedUntilMs.set(source, clock.monotonic() + retryAfterMs(headers['retry-after'] ?? '', clock));
    throw new Error(message);
  }

  async #post(message: Uint8Array, stop: AbortSignal): Promise<HttpReply> {
    const settings = this.#settings;
    const url = this.#url;
    const headers = {
      'User-Agent': `steppe/${BUILD.steppeVersion}`,
      ...Object.fromEntries(settings.header.map(({ name, value }) => [name, value.reveal()])),
      'Content-Type': PROTOBUF,
      'Content-Encoding': 'gzip',
    };
    const body = await promisify(gzip)(message, { level: constants.Z_BEST_SPEED });
    const tls =
      url.protocol === 'https:'
        ? await readClientTls('otlp', { ...settings, verify: !settings.tlsSkipVerify })
        : undefined;
    return withDeadline({ clock: this.#deps.clock, timeoutMs: REQUEST_TIMEOUT_MS, signals: [stop] }, async (signal) => {
      const agent = settings.useProxy ? proxyAgent(url, signal) : undefined;
      const response = await openHttpRequest({ url, method: 'POST', headers, body, tls, agent, signal });
      // The status decides, however long the body is.
      const reply = await readBody(response, MAX_REPLY_BYTES, { truncate: true });
      return { status: response.statusCode ?? 0, headers: response.headers, body: reply };
    });
  }
}

/** @param header - seconds, or a date */
function retryAfterMs(header: string, clock: Clock): number {
  const ms = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - clock.now();
  return ms > 0 ? Math.min(ms, MAX_RETRY_AFTER_MS) : 0;
}
