import type { Clock } from '@steppe/runtime';
import { msToNanoseconds } from '@steppe/values';

/** The current time as tokens store it, Unix nanoseconds. */
export const nowNs = (clock: Clock): bigint => msToNanoseconds(clock.now());
