import { goQuote } from '@steppe/values';
import type { VolumeLocation } from '../../volumes/volume-locations.js';

export type HealthStatus = 'healthy' | 'deploying' | 'degraded' | 'failing' | 'blocked' | 'complete' | 'stopped';

/** Whether a job needs attention, why, and where to look. */
export interface JobHealth {
  readonly status: HealthStatus;
  /** One line. */
  readonly reason: string;
  /** The launched job that the health of its parent comes from. */
  readonly childId?: string | undefined;
  readonly group?: string | undefined;
  readonly allocationId?: string | undefined;
  readonly task?: string | undefined;
  readonly evaluationId?: string | undefined;
  readonly deploymentId?: string | undefined;
  /** The volume that it waits for. Its node is not in the reason, because not all readers may see nodes. */
  readonly volume?: VolumeLocation | undefined;
  /** Allocations of all groups. */
  readonly running?: number | undefined;
  readonly desired?: number | undefined;
  /** Unix milliseconds. */
  readonly sinceMs?: number | undefined;
}

const MAX_NAME = 64;
const MAX_REASON = 700;

const clipped = (text: string, max: number): string =>
  text.length > max ? `${text.slice(0, max).replace(/\p{Surrogate}$/u, '')}...` : text;

export const quoted = (name: string): string => goQuote(clipped(name, MAX_NAME));

/** Jobs and nodes choose parts of a reason, which must stay one harmless line. */
export const oneLine = (reason: string): string =>
  clipped(reason, MAX_REASON).replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, ' ');
