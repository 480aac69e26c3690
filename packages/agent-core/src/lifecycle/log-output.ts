import type { AgentConfig } from '@steppe/config';
import {
  LogRing,
  SyslogSink,
  type BoundSinks,
  type LogHistory,
  type LogHub,
  type RecordSink,
} from '@steppe/log-stream';
import { MemoryRing } from '@steppe/log-stream/internal';
import { parseLogLevel, type Clock, type Logger, type Metrics, type Timer } from '@steppe/runtime';
import { join } from 'node:path';
import { openLogFile, type LogFile } from '../log-files/open-log-file.js';
import type { AgentHost } from './agent-host.js';

const PROBE_MS = 60_000;

interface LogOutputDeps {
  readonly host: AgentHost;
  readonly bound: BoundSinks;
  readonly clock: Clock;
  readonly metrics: Metrics;
}

/**
 * Destinations of the agent's log lines: the terminal and, if configured, a rotated file, the log ring and syslog; and the
 * sinks that modules bind.
 */
export class LogOutput {
  readonly #host: AgentHost;
  readonly #bound: BoundSinks;
  readonly #clock: Clock;
  /** By the name of the failed output. */
  readonly #probes = new Map<string, Timer>();
  readonly #file: LogFile | undefined;
  readonly #ring: (LogHistory & RecordSink) | undefined;
  readonly #openSyslog: ((hub: LogHub) => SyslogSink) | undefined;
  #syslog: SyslogSink | undefined;
  /** `undefined` before the hub is attached, and once closing has begun. */
  #logger: Logger | undefined;

  /** Opens file and ring, so that the composition fails if a path is not writable. */
  constructor(config: AgentConfig, { host, bound, clock, metrics }: LogOutputDeps) {
    this.#host = host;
    this.#bound = bound;
    this.#clock = clock;
    const reportOn =
      (output: string): ((isWorking: boolean) => void) =>
      (isWorking) =>
        this.#report(output, isWorking);
    this.#ring = openRing(config, { clock, metrics, onStatus: reportOn('log_ring') });
    const { enableSyslog, syslogFacility: facility } = config;
    if (enableSyslog) {
      this.#openSyslog = (hub) =>
        new SyslogSink(
          { facility, platform: host.platform, env: host.environment },
          {
            clock,
            metrics,
            onStatus: reportOn('syslog'),
            onFailure: (reason) => hub.logger('agent').error('failed to write to syslog', { reason }),
          },
        );
    }
    if (config.logFile === '') return;
    const {
      logFile: path,
      logRotateBytes: rotateBytes,
      logRotateDurationMs: rotateDurationMs,
      logRotateMaxFiles: maxFiles,
    } = config;
    this.#file = openLogFile(
      { path, rotateBytes, rotateDurationMs, maxFiles },
      { clock, onStatus: reportOn('log_file') },
    );
  }

  /** The current log file; `undefined` if there is none. */
  get filePath(): string | undefined {
    return this.#file?.currentPath;
  }

  /** The log ring's records; `undefined` if it is disabled. */
  get history(): LogHistory | undefined {
    return this.#ring;
  }

  /** Connects the destinations to the log hub. */
  attach(hub: LogHub): void {
    this.#logger = hub.logger('agent');
    hub.addSink({ write: this.#host.writeLog });
    if (this.#file !== undefined) hub.addSink(this.#file);
    if (this.#ring !== undefined) hub.addRecordSink(this.#ring);
    this.#syslog = this.#openSyslog?.(hub);
    if (this.#syslog !== undefined) hub.addSink(this.#syslog);
    this.#bound.attach(hub);
  }

  /** Resolves when every line is on disk. */
  async close(): Promise<void> {
    this.#logger = undefined;
    for (const probe of this.#probes.values()) probe.cancel();
    // Bound sinks are closed first, so that the other outputs get their errors.
    await this.#bound.close();
    await Promise.all([this.#file?.close(), this.#ring?.close?.(), this.#syslog?.close()]);
  }

  /** Only a write shows that an output works again, so an idle agent has to log something. */
  #report(output: string, isWorking: boolean): void {
    const logger = this.#logger;
    if (logger === undefined) return;
    logger.faults?.set(output, isWorking ? undefined : `the log cannot be written to ${output}`);
    if (isWorking) {
      this.#probes.get(output)?.cancel();
      this.#probes.delete(output);
    } else if (!this.#probes.has(output)) {
      const probe = (): void => logger.error('retrying a log output whose last write failed', { output });
      this.#probes.set(output, this.#clock.setTicker(PROBE_MS, probe));
    }
  }
}

/** Opens the log ring on disk if the agent has a data directory, or else in memory. */
function openRing(
  { logRing, dataDir, devMode }: AgentConfig,
  deps: ConstructorParameters<typeof LogRing>[1],
): (LogHistory & RecordSink) | undefined {
  if (!logRing.enabled) return undefined;
  const { maxBytes, maxAgeMs } = logRing;
  const level = parseLogLevel(logRing.level);
  const options = { maxBytes, maxAgeMs, ...(level === undefined ? {} : { level }) };
  if (logRing.path === '' && (devMode || dataDir === '')) return new MemoryRing(options, deps);
  return new LogRing({ ...options, path: logRing.path || join(dataDir, 'logs') }, deps);
}
