import type { AllocationCause } from '@steppe/domain/internal';
import type { CrashRecord } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import type { VolumeLocation } from '../../volumes/volume-locations.js';

export type HealthStatus = 'healthy' | 'deploying' | 'degraded' | 'failing' | 'blocked' | 'complete' | 'stopped';

type CauseKind =
  | AllocationCause['kind']
  | 'pending'
  | 'interrupted'
  | 'unheard'
  | 'restarts'
  | 'placement'
  | 'volume'
  | 'deployment'
  | 'launch';

/** The parts of a reason, for programs that must not pass on output. */
export interface HealthCause extends Pick<AllocationCause, 'summary' | 'output'> {
  readonly kind: CauseKind;
}

export interface Explanation {
  /** One line for people. It may quote output. */
  readonly reason: string;
  /** Absent if nothing is wrong. */
  readonly cause?: HealthCause | undefined;
}

/** Whether a job needs attention, why, and where to look. */
export interface JobHealth extends Explanation {
  readonly status: HealthStatus;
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
  /** Past crashes, which do not affect the status. */
  readonly crashes?: CrashRecord | undefined;
}

const MAX_NAME = 64;
const MAX_REASON = 700;

const clipped = (text: string, max: number): string =>
  text.length > max ? `${text.slice(0, max).replace(/\p{Surrogate}$/u, '')}...` : text;

export const quoted = (name: string): string => goQuote(clipped(name, MAX_NAME));

/** Jobs and nodes choose parts of a reason, which must stay one harmless line. */
const oneLine = (reason: string): string =>
  clipped(reason, MAX_REASON).replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, ' ');

/** Explains a problem with a reason that quotes no output. */
export const explain = (kind: CauseKind, reason: string): Explanation => ({
  reason,
  cause: { kind, summary: reason, output: '' },
});

/** Explains a problem with a reason that quotes `output`. */
export const explainQuoting = ({
  reason,
  kind,
  summary,
  output,
}: HealthCause & Pick<Explanation, 'reason'>): Explanation => ({
  reason,
  cause: { kind, summary, output: oneLine(output) },
});

/** Puts a text that quotes no output before the reason and its summary. */
export const withPrefix = <T extends Explanation>(prefix: string, explained: T): T =>
  mapTexts(explained, (text) => prefix + text);

/** Makes the reason and its summary one line of bounded length. */
export const sanitized = (health: JobHealth): JobHealth => mapTexts(health, oneLine);

function mapTexts<T extends Explanation>(explained: T, change: (text: string) => string): T {
  const { reason, cause } = explained;
  return {
    ...explained,
    reason: change(reason),
    ...(cause && { cause: { ...cause, summary: change(cause.summary) } }),
  };
}
