import type { Clock, Logger } from '@steppe/runtime';
import { checkOptions } from '@steppe/values/internal';
import type { ProfileHistoryOptions } from '../history/profile-history.js';
import type { SourcePositionsOptions } from '../stack/source-positions.js';
import type { StallWatchOptions } from '../stall/stall-watch.js';
import type { ProfileContribution } from './profile-contribution.js';

export interface ProfilerOptions extends SourcePositionsOptions, ProfileHistoryOptions, StallWatchOptions {
  /** Maximum length of a capture in seconds; default 600. Differs from Nomad, which has no limit. */
  readonly maxSeconds?: number;
  /** Maximum size of a trace in bytes of JSON; default 64 MiB. */
  readonly maxTraceBytes?: number;
  /** Your own named profiles. One with the name of a built-in profile replaces it. */
  readonly profiles?: readonly ProfileContribution[];
  /** Default: real time. */
  readonly clock?: Clock;
  /** Default: silent. */
  readonly logger?: Logger;
}

/** @throws TypeError or RangeError for an unknown or invalid option */
export function checkProfilerOptions(options: ProfilerOptions): void {
  checkOptions('createProfiler', options, {
    maxSeconds: 'number',
    maxTraceBytes: 'number',
    installPrefix: 'string',
    findSourceMap: 'function',
    historyMs: 'number',
    historyIntervalMs: 'number',
    historyPieceMs: 'number',
    stallThresholdMs: 'number',
    stallFile: 'string',
    wrapsBlockingCalls: 'boolean',
    profiles: 'array',
    clock: 'object',
    logger: 'object',
  });
  for (const name of ['maxSeconds', 'maxTraceBytes', 'historyIntervalMs', 'historyPieceMs'] as const) {
    if (!((options[name] ?? 1) > 0)) throw new RangeError(`${name} must be above 0, got ${options[name]}`);
  }
  for (const name of ['historyMs', 'stallThresholdMs'] as const) {
    if (!((options[name] ?? 0) >= 0)) throw new RangeError(`${name} must be 0 or more, got ${options[name]}`);
  }
}
