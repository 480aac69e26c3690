/**
 * Length in characters after which further problems are only counted. A job's errors can be far larger than the job.
 */
const MAX_LENGTH = 64 * 1_024;

/** Truncates a list of problems to a size that can be read, sent and logged. */
export function abridged(problems: readonly string[]): readonly string[] {
  const shown: string[] = [];
  let left = MAX_LENGTH;
  for (const problem of problems) {
    if (left <= 0) return [...shown, `and ${problems.length - shown.length} more`];
    shown.push(problem.length > MAX_LENGTH ? `${problem.slice(0, MAX_LENGTH)}...` : problem);
    left -= problem.length;
  }
  return shown;
}

/** Formats several problems as one message, like Nomad's multierror. */
export function problemText(problems: readonly string[]): string {
  const count = problems.length === 1 ? '1 error' : `${problems.length} errors`;
  return `${count} occurred:\n${abridged(problems)
    .map((problem) => `\t* ${problem}\n`)
    .join('')}\n`;
}

/** Combines the problems of one part of a job into one that starts with the part's name; empty if there are none. */
export const partProblems = (title: string, problems: readonly string[]): readonly string[] =>
  problems.length === 0 ? [] : [`${title}${problemText(problems)}`];

/** Names that occur more than once in a list, with both positions, counted from 1. */
export function repeatedNames(names: readonly string[]): readonly RepeatedName[] {
  const places = new Map<string, number>();
  const repeated: RepeatedName[] = [];
  for (const [index, name] of names.entries()) {
    const first = places.get(name);
    if (first === undefined) places.set(name, index + 1);
    else repeated.push({ name, first, place: index + 1 });
  }
  return repeated;
}

export interface RepeatedName {
  readonly name: string;
  readonly first: number;
  readonly place: number;
}

/** Returns the first problem that one of the rules finds. */
export function firstProblem(rules: readonly (() => string | undefined)[]): string | undefined {
  for (const rule of rules) {
    const problem = rule();
    if (problem !== undefined) return problem;
  }
  return undefined;
}
