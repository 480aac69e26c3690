import { counted } from '../../data/units.js';
import type { Tone } from '../../parts/label.js';
import type { Kind } from './problem.js';

/** The outcome of one of the reads that the verdict is based on. */
export interface Source {
  readonly kind: Kind;
  readonly value: unknown;
  readonly problem?: string | undefined;
  readonly status?: number | undefined;
}

export interface Findings {
  readonly sources: readonly Source[];
  readonly totals: Readonly<Record<Kind, number>>;
  /** Whether there may be more problems than that. */
  readonly isAtLeast: boolean;
  readonly worst: Tone | undefined;
  readonly hasOutage: boolean;
  /** Whether the token sees every namespace; `undefined` until that is known. */
  readonly seesAll: boolean | undefined;
  readonly hasNoNodes: boolean;
}

export interface Verdict {
  readonly tone: Tone;
  readonly title: string;
  readonly detail: string;
  readonly state?: 'loading' | 'denied';
}

const DENIED = 403;

const kindsOf = (sources: readonly Source[]): readonly string[] => [...new Set(sources.map(({ kind }) => `${kind}s`))];
const listed = (sources: readonly Source[], type: 'conjunction' | 'disjunction'): string =>
  new Intl.ListFormat('en-GB', { type }).format(kindsOf(sources));

const isLoading = ({ value, problem }: Source): boolean => value === undefined && problem === undefined;

/** Why the problems that were found may not be all; `undefined` if they are. */
function doubtOf({ sources, hasOutage, seesAll }: Findings): Verdict | undefined {
  const unknown = { tone: 'neutral', title: 'The current state is unknown' } as const;
  if (hasOutage) return { ...unknown, detail: 'Problems may be missing or out of date during the outage.' };
  const failed = sources.filter(({ problem, status }) => problem !== undefined && status !== DENIED);
  if (failed[0] !== undefined) {
    return {
      ...unknown,
      detail: `The health of ${listed(failed, 'conjunction')} cannot be read. ${failed[0].problem}`,
    };
  }
  if (seesAll === undefined || sources.some(isLoading)) {
    return { tone: 'neutral', title: 'Checking the region', detail: '', state: 'loading' };
  }
  const denied = sources.filter(({ status }) => status === DENIED);
  const detail =
    denied.length === 0
      ? 'Your token may not see every namespace.'
      : `Your token cannot read the health of ${listed(denied, 'disjunction')}.`;
  if (kindsOf(denied).length === kindsOf(sources).length) return { ...unknown, detail, state: 'denied' };
  return seesAll && denied.length === 0
    ? undefined
    : { tone: 'info', title: 'No problems in what your token can see', detail };
}

/** Answers "is anything wrong?". It is green only if everything has been read, is current, and is in order. */
export function verdictOf(findings: Findings): Verdict {
  const { totals, isAtLeast, worst, hasNoNodes } = findings;
  const doubt = doubtOf(findings);
  if (worst !== undefined) {
    const problems = totals.job + totals.node + totals.server;
    const shares = Object.entries(totals).flatMap(([kind, count]) => (count > 0 ? counted(count, kind) : []));
    const title = `${isAtLeast ? 'At least ' : ''}${counted(problems, 'problem')} need${problems === 1 ? 's' : ''} attention`;
    return { tone: worst, title, detail: doubt?.detail ?? (shares.length > 1 ? shares.join(', ') : '') };
  }
  if (doubt !== undefined) return doubt;
  return hasNoNodes
    ? { tone: 'info', title: 'The region has no nodes', detail: 'Jobs cannot run until a client agent has joined.' }
    : { tone: 'success', title: 'All is well', detail: 'No job, node or server needs attention.' };
}
