export type Kind = 'job' | 'node' | 'server';

/** Something that needs attention. */
export interface Problem {
  readonly kind: Kind;
  readonly key: string;
  readonly status: Status;
  readonly subject: string;
  readonly namespace?: string;
  readonly href: string;
  readonly cause: string;
  /** The page that says most about the cause, if that is not the subject's. */
  readonly causeHref?: string | undefined;
  /** Unix milliseconds; 0 if unknown. */
  readonly sinceMs: number;
  /** When a drain stops the remaining allocations. */
  readonly deadlineMs?: number | undefined;
}

/** A lost machine comes before the jobs that suffer from it, and planned work comes last. */
const WORST_FIRST = [
  'failed',
  'down',
  'failing',
  'unhealthy',
  'disconnected',
  'unheard',
  'blocked',
  'degraded',
  'initializing',
  'warning',
  'draining',
  'ineligible',
] as const;
type Status = (typeof WORST_FIRST)[number];

export const MAX_SHOWN = 8;
/** Rows that each kind gets, so that a rack of lost nodes cannot hide every failing job. */
const RESERVED = 2;

const rankOf = ({ status }: Problem): number => WORST_FIRST.indexOf(status);

export const toneOfProblem = (problem: Problem): 'danger' | 'warning' =>
  rankOf(problem) <= WORST_FIRST.indexOf('unhealthy') ? 'danger' : 'warning';

export const worstFirst = (problems: readonly Problem[]): readonly Problem[] =>
  problems.toSorted((a, b) => rankOf(a) - rankOf(b));

/** The problems that get a row, the worst first. */
export function shownOf(problems: readonly Problem[]): readonly Problem[] {
  const sorted = worstFirst(problems);
  const kinds = [...new Set(sorted.map(({ kind }) => kind))];
  const reserved = kinds.flatMap((kind) => sorted.filter((each) => each.kind === kind).slice(0, RESERVED));
  const shown = new Set([...new Set([...reserved, ...sorted])].slice(0, MAX_SHOWN));
  return sorted.filter((each) => shown.has(each));
}

/** Unix milliseconds of a time of the API; 0 if there is none. */
export const timeOf = (text: string | undefined): number => Math.max(0, Date.parse(text ?? '') || 0);
