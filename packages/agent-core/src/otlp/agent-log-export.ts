import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { failureText } from '@steppe/extension/internal';
import type { RecordQueue } from '@steppe/log-stream';
import type { Random } from '@steppe/runtime';
import { raceDeadline, retry, WakeableSleep } from '@steppe/runtime/internal';
import { msToNanoseconds, parseRfc3339 } from '@steppe/values';
import { OTLP_METRICS, type OtlpExporter, type OtlpExporterDeps } from './otlp-exporter.js';
import type { Attributes, OtlpRecord } from './otlp-messages.js';

export interface AgentLogExportDeps extends OtlpExporterDeps {
  /** Has JSON lines, and bounds what waits for the receiver. */
  readonly queue: RecordQueue;
  readonly exporter: Pick<OtlpExporter, 'export'>;
  readonly random: Random;
}

const INTERVAL_MS = 1_000;
const BATCH_BYTES = 256 * 1_024;
const RETRY = { baseMs: 1_000, maxMs: 30_000 };
const FINISH_MS = 2_000;
const SEVERITIES: ReadonlyMap<unknown, number> = new Map(
  Object.entries({ trace: 1, debug: 5, info: 9, warn: 13, error: 17 }),
);

/** Exports the agent's own log in batches. */
export class AgentLogExport {
  readonly #resource: Attributes;
  readonly #deps: AgentLogExportDeps;
  readonly #pause: WakeableSleep;
  readonly #finishing = new AbortController();
  readonly #ending = new AbortController();
  readonly #running: Promise<void>;

  /** Starts to export. */
  constructor(resource: Attributes, deps: AgentLogExportDeps) {
    this.#resource = resource;
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
    // Every failure is retried, so this only rejects at the end.
    this.#running = this.#run().catch(() => undefined);
  }

  /** Sends the last records, unless the receiver fails or takes long. */
  async stop(): Promise<void> {
    this.#finishing.abort();
    this.#pause.wake();
    const limit = { clock: this.#deps.clock, timeoutMs: FINISH_MS };
    await raceDeadline(limit, () => this.#running).catch(() => undefined);
    this.#ending.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    for (;;) {
      const isLast = this.#finishing.signal.aborted;
      const { records, isFull } = this.#takeBatch();
      if (records.length > 0) await this.#send(records);
      if (isFull) continue;
      if (isLast) return;
      await this.#pause.wait(INTERVAL_MS);
    }
  }

  #takeBatch(): { readonly records: readonly OtlpRecord[]; readonly isFull: boolean } {
    const { queue, clock, logger, metrics } = this.#deps;
    const observedNs = msToNanoseconds(clock.now());
    const records: OtlpRecord[] = [];
    for (let bytes = 0; bytes < BATCH_BYTES; ) {
      const item = queue.take();
      if (item === undefined) return { records, isFull: false };
      if (item.kind === 'line') {
        bytes += item.line.length;
        records.push(recordOf(Buffer.from(item.line).toString(), observedNs));
      } else {
        metrics.incrCounter(OTLP_METRICS.dropped, item.lost, { source: 'agent', reason: 'overflow' });
        logger.warn('the OTLP receiver has missed records of the agent', { records: item.lost });
      }
    }
    return { records, isFull: true };
  }

  async #send(records: readonly OtlpRecord[]): Promise<void> {
    const { exporter, clock, random, logger } = this.#deps;
    const onRetry = (error: unknown, { failures }: { readonly failures: number }): void => {
      logger.faults?.set(this, "the agent's log cannot be sent to the OTLP receiver");
      logger.warn("failed to export the agent's log", { attempt: failures, error: failureText(error) });
    };
    const attempt = (): Promise<void> =>
      exporter.export('agent', [{ resource: this.#resource, records }], this.#ending.signal);
    // The stop cuts a delay short, because the receiver may be back.
    await retry({ clock, random, signal: this.#finishing.signal, backoff: RETRY, onRetry }, attempt).catch(attempt);
    logger.faults?.set(this, undefined);
  }
}

function recordOf(line: string, observedNs: bigint): OtlpRecord {
  const all = tryDecodeJson(JSON_OBJECT, line) ?? {};
  const { '@message': message = line, '@level': level, '@timestamp': time, '@module': name, ...fields } = all;
  const entries = Object.entries({ ...fields, ...(name !== undefined && { 'logger.name': name }) });
  return {
    timeNs: timeOf(time) ?? observedNs,
    observedNs,
    severity: { number: SEVERITIES.get(level) ?? 0, text: String(valueOf(level ?? '')).toUpperCase() },
    body: String(valueOf(message)),
    attributes: Object.fromEntries(entries.map(([key, value]) => [key, valueOf(value)])),
  };
}

function timeOf(text: unknown): bigint | undefined {
  try {
    return typeof text === 'string' ? parseRfc3339(text) : undefined;
  } catch {
    return undefined;
  }
}

const valueOf = (value: unknown): Attributes[string] =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? value : JSON.stringify(value);
