import { noMetrics, type Clock, type Metrics, type RecordLevel, type Timer } from '@steppe/runtime';
import { startProgram, withoutServiceVariables } from '@steppe/runtime/internal';
import type { ChildProcessByStdio } from 'node:child_process';
import type { Writable } from 'node:stream';
import { logStreamError } from '../errors.js';
import { contentOf } from '../format/text-line.js';
import type { LogSink } from '../hub/log-hub.js';
import { LOG_METRICS } from '../metrics.js';

const COMMAND = 'logger';
/** The tag of all lines, as in Nomad. */
const TAG = 'nomad';
/** Maximum amount of data buffered while the system log is stalled; further lines are lost and counted. */
const MAX_PENDING_BYTES = 1024 * 1024;
const RESTART_MS = 1_000;
/** Facilities of RFC 5424 in numeric order. */
const FACILITIES = (
  'KERN USER MAIL DAEMON AUTH SYSLOG LPR NEWS UUCP CRON AUTHPRIV FTP ' +
  'NTP AUDIT ALERT CLOCK LOCAL0 LOCAL1 LOCAL2 LOCAL3 LOCAL4 LOCAL5 LOCAL6 LOCAL7'
).split(' ');
const SEVERITIES: Readonly<Record<RecordLevel, number>> = { trace: 7, debug: 7, info: 6, warn: 4, error: 3 };

export interface SyslogOptions {
  /** `syslog_facility`, such as `LOCAL0`; case-insensitive. */
  readonly facility: string;
  /** Only `linux` has the required program. */
  readonly platform: NodeJS.Platform;
  /** Environment of the program; its `PATH` is also used to find it. Default: the agent's environment. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

export interface SyslogDeps {
  readonly clock: Clock;
  readonly metrics?: Metrics;
  /** Called after each write attempt, with whether lines can be written. */
  readonly onStatus?: (isWorking: boolean) => void;
  /** Called once with the reason when lines start to get lost. */
  readonly onFailure: (reason: string) => void;
}

type LoggerProgram = ChildProcessByStdio<Writable, null, null>;

/**
 * Writes to the system log through the program `logger` (util-linux), because Node.js does not support Unix datagram
 * sockets, and few system logs listen on UDP. One process handles all lines and is restarted when it exits.
 */
export class SyslogSink implements LogSink {
  readonly #options: SyslogOptions;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #onStatus: SyslogDeps['onStatus'];
  readonly #onFailure: (reason: string) => void;
  readonly #facility: number;
  #program: LoggerProgram | undefined;
  #restart: Timer | undefined;
  #hasFailed = false;
  #closed = false;

  /** @throws SYSLOG_UNSUPPORTED, SYSLOG_FACILITY_INVALID */
  constructor(options: SyslogOptions, { clock, metrics = noMetrics, onFailure, onStatus }: SyslogDeps) {
    const { facility, platform } = options;
    this.#options = options;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#onStatus = onStatus;
    this.#onFailure = onFailure;
    this.#facility = FACILITIES.indexOf(facility.toUpperCase());
    if (this.#facility === -1) {
      throw logStreamError({ code: 'SYSLOG_FACILITY_INVALID', facility }, `invalid syslog facility: ${facility}`);
    }
    if (platform !== 'linux') {
      throw logStreamError({ code: 'SYSLOG_UNSUPPORTED', platform }, `syslog is not available on ${platform}`);
    }
    this.#start();
  }

  write(line: string, level: RecordLevel): void {
    if (this.#closed) return;
    const input = this.#program?.stdin;
    if (input === undefined || !input.writable || input.writableLength > MAX_PENDING_BYTES) {
      this.#metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'syslog' });
      this.#onStatus?.(false);
      return;
    }
    this.#onStatus?.(true);
    const priority = `<${this.#facility * 8 + SEVERITIES[level]}>`;
    for (const part of partsOf(messageOf(line))) input.write(`${priority}${part}\n`);
  }

  /** Resolves when the process has received all lines or has exited. Idempotent. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#restart?.cancel();
    const program = this.#program;
    if (program === undefined || program.exitCode !== null || program.pid === undefined) return;
    const ended = new Promise<void>((resolve) => program.once('close', () => resolve()));
    program.stdin.end();
    await ended;
  }

  #start(): void {
    const { env } = this.#options;
    const program = startProgram(COMMAND, ['--prio-prefix', '--tag', TAG], {
      stdio: ['pipe', 'ignore', 'ignore'],
      env: env ?? withoutServiceVariables(),
    });
    this.#program = program;
    // Writing to a process that has just exited fails; its exit is reported below.
    program.stdin.on('error', () => undefined);
    program.once('spawn', () => (this.#hasFailed = false));
    program.once('error', (error: NodeJS.ErrnoException) =>
      this.#handleEnded(
        error.code === 'ENOENT' ? `exec: "${COMMAND}": executable file not found in $PATH` : error.message,
      ),
    );
    program.once('exit', (code, signal) => this.#handleEnded(`${COMMAND} ended: ${signal ?? code}`));
  }

  #handleEnded(reason: string): void {
    if (this.#closed) return;
    this.#program = undefined;
    this.#restart?.cancel();
    this.#restart = this.#clock.setTimer(RESTART_MS, () => this.#start());
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#onFailure(reason);
  }
}

/**
 * Maximum size of a message in bytes; `logger` would split longer ones itself and give the other parts a different
 * priority.
 */
const MAX_MESSAGE_BYTES = 1_000;

function* partsOf(message: string): Generator<string> {
  const bytes = Buffer.from(message);
  for (let start = 0, end; start === 0 || start < bytes.length; start = end) {
    end = start + MAX_MESSAGE_BYTES;
    // Do not split within a character.
    while (end < bytes.length && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
    yield bytes.toString('utf8', start, end);
  }
}

/** Reduces a message to one line, because a line feed could inject another message with its own priority. */
function messageOf(line: string): string {
  // The system log adds its own time and level.
  return contentOf(line).replaceAll(
    /\p{Cc}/gu,
    (char) => `#${(char.codePointAt(0) ?? 0).toString(8).padStart(3, '0')}`,
  );
}
