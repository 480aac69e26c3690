import type { AgentConfig } from '@steppe/config';
import {
  LogRing,
  SyslogSink,
  type LogHistory,
  type LogHub,
  type LogStreamOptions,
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
  readonly clock: Clock;
  readonly metrics: Metrics;
}

/**
 * The destinations of the log that Nomad's configuration describes: the terminal, the log ring, a rotated file and syslog.
 */
export class LogOutput {
  /** The options for the terminal and the log ring, to which the log writes directly. */
  readonly options: LogStreamOptions;
  readonly #clock: Clock;
  /** By the name of the failed output. */
  readonly #probes = new Map<string, Timer>();
  readonly #file: LogFile | undefined;
  readonly #openSyslog: ((hub: LogHub) => SyslogSink) | undefined;
  #syslog: SyslogSink | undefined;
  /** `undefined` before the hub is attached, and once closing has begun. */
  #logger: Logger | undefined;

  /** Opens file and ring, so that the composition fails if a path is not writable. */
  constructor(config: AgentConfig, { host, clock, metrics }: LogOutputDeps) {
    this.#clock = clock;
    const reportOn =
      (output: string): ((isWorking: boolean) => void) =>
      (isWorking) =>
        this.#report(output, isWorking);
    const history = openRing(config, { clock, metrics, onStatus: reportOn('log_ring') }) ?? false;
    this.options = { output: { write: host.writeLog }, history, errorStacks: false };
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

  /** Connects the file and syslog to the log hub. */
  attach(hub: LogHub): void {
    this.#logger = hub.logger('agent');
    if (this.#file !== undefined) hub.addSink(this.#file);
    this.#syslog = this.#openSyslog?.(hub);
    if (this.#syslog !== undefined) hub.addSink(this.#syslog);
  }

  /**
   * Resolves when every line is on disk.
   * @param closeLog - closes the log. The file and syslog still receive the errors that this causes
   */
  async close(closeLog: () => Promise<void>): Promise<void> {
    this.#logger = undefined;
    for (const probe of this.#probes.values()) probe.cancel();
    await closeLog();
    await Promise.all([this.#file?.close(), this.#syslog?.close()]);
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
  config: AgentConfig,
  deps: ConstructorParameters<typeof LogRing>[1],
): (LogHistory & RecordSink) | undefined {
  const { logRing } = config;
  if (!logRing.enabled) return undefined;
  const { maxBytes, maxAgeMs } = logRing;
  const level = parseLogLevel(logRing.level);
  const options = { maxBytes, maxAgeMs, ...(level === undefined ? {} : { level }) };
  const path = ringDirectory(config);
  return path === undefined ? new MemoryRing(options, deps) : new LogRing({ ...options, path }, deps);
}

/** The directory of the log ring, or `undefined` if the ring is disabled or in memory. */
export function ringDirectory({ logRing, dataDir, devMode }: AgentConfig): string | undefined {
  if (!logRing.enabled || (logRing.path === '' && (devMode || dataDir === ''))) return undefined;
  return logRing.path || join(dataDir, 'logs');
}
