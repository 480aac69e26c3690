import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { captureCpu } from '../cpu/cpu-capture.js';
import { cpuComments, cpuProfile, loadCpuMaps } from '../cpu/cpu-profile.js';
import { profilingError } from '../errors.js';
import { keepAlive } from '../inspector/inspector-session.js';
import { StackTotals } from '../stack/stack-totals.js';
import type { SourcePositions } from '../stack/source-positions.js';
import type { StackProfile } from '../stack/stack-profile.js';

export interface ProfileHistoryOptions {
  /** Length of the history in milliseconds; 0, the default, disables it. */
  readonly historyMs?: number;
  /** The sampling interval; default 50 ms, a fifth of a capture's rate. */
  readonly historyIntervalMs?: number;
  /**
   * Length of one piece of the history; default 60 s. The event loop may pause for tens of milliseconds between two
   * pieces.
   */
  readonly historyPieceMs?: number;
}

export interface ProfileHistoryDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly positions: SourcePositions;
}

interface Piece extends StackProfile {
  readonly missed: readonly string[];
}

/** Maximum number of distinct stacks per piece; a busy agent has a few hundred. */
const MAX_STACKS = 2_000;

/**
 * Samples the process continuously at a low rate and keeps the last minutes, so that a CPU profile can be taken after an
 * event. The limit of one capture at a time does not apply to it.
 */
export class ProfileHistory implements Startable {
  readonly name = 'profile history';
  readonly phase: Phase = 'storage';
  readonly #keepMs: number;
  readonly #intervalMs: number;
  readonly #pieceMs: number;
  readonly #deps: ProfileHistoryDeps;
  readonly #stop = new AbortController();
  #pieces: Piece[] = [];
  #piece: Promise<void> | undefined;
  #enough = new AbortController();
  #running: Promise<void> | undefined;

  constructor(options: ProfileHistoryOptions, deps: ProfileHistoryDeps) {
    this.#keepMs = options.historyMs ?? 0;
    this.#intervalMs = options.historyIntervalMs ?? 50;
    this.#pieceMs = options.historyPieceMs ?? 60_000;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    if (this.#keepMs > 0) this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort(new Error('stopping'));
    if (this.#running !== undefined) await keepAlive(this.#running);
  }

  /**
   * The profile of the last `ms` milliseconds, as far as it is available. Consists of whole pieces, including the
   * current one up to now.
   * @throws PROFILE_HISTORY_OFF
   */
  async since(ms: number): Promise<StackProfile> {
    if (this.#running === undefined) {
      const message =
        this.#keepMs > 0
          ? 'profile history has not started: start the lifecycle of its container'
          : 'profile history is disabled: set profiling.history, such as "10m", to enable it';
      throw profilingError({ code: 'PROFILE_HISTORY_OFF' }, message);
    }
    const now = this.#deps.clock.now();
    await this.#cut();
    const pieces = this.#pieces.filter(({ timeMs, durationMs }) => timeMs + durationMs > now - ms);
    const totals = new StackTotals(MAX_STACKS);
    for (const { samples } of pieces) for (const sample of samples) totals.add(sample);
    const samples = totals.samples();
    const missed = [...new Set(pieces.flatMap((piece) => piece.missed))];
    const empty = cpuProfile([], this.#deps.positions, { timeMs: now, durationMs: 0, intervalMs: this.#intervalMs });
    return {
      ...empty,
      timeMs: pieces[0]?.timeMs ?? now,
      durationMs: pieces.reduce((sum, { durationMs }) => sum + durationMs, 0),
      comments: [
        `sampled continuously, one sample per ${this.#intervalMs} ms and thread`,
        ...cpuComments(samples, missed),
      ],
      samples,
    };
  }

  /** Ends the current piece and adds it to the history. */
  async #cut(): Promise<void> {
    this.#enough.abort(new Error('asked for'));
    if (this.#piece !== undefined) await keepAlive(this.#piece).catch(() => undefined);
  }

  async #run(): Promise<void> {
    try {
      while (!this.#stop.signal.aborted) {
        this.#enough = new AbortController();
        this.#piece = this.#takePiece();
        await this.#piece;
      }
    } catch (error) {
      if (this.#stop.signal.aborted) return;
      this.#deps.logger.faults?.set(this, 'the profile history has stopped until the agent restarts');
      this.#deps.logger.warn('profile history stopped', { error: errorMessage(error) });
    }
  }

  async #takePiece(): Promise<void> {
    const { clock, positions } = this.#deps;
    const [timeMs, start] = [clock.now(), clock.monotonic()];
    const intervalMs = this.#intervalMs;
    const ends = { clock, signal: this.#stop.signal, enough: this.#enough.signal };
    const capture = await captureCpu({ durationMs: this.#pieceMs, intervalMs }, ends);
    const durationMs = clock.monotonic() - start;
    await loadCpuMaps(capture);
    const piece = cpuProfile(capture.threads, positions, { timeMs, durationMs, intervalMs });
    const totals = new StackTotals(MAX_STACKS);
    for (const sample of piece.samples) totals.add(sample);
    this.#keep({ ...piece, samples: totals.samples(), missed: capture.missed });
  }

  #keep(piece: Piece): void {
    const oldest = this.#deps.clock.now() - this.#keepMs;
    this.#pieces = [...this.#pieces, piece].filter(({ timeMs, durationMs }) => timeMs + durationMs > oldest);
  }
}
