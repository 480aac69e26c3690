import { collectByKey } from '@steppe/runtime';

interface Named {
  readonly name: string;
  readonly timeoutMs?: number;
}

const NAME = /^[\w@][\w@./-]{0,127}$/;
const MAX_TIMEOUT_MS = 3_600_000;

/**
 * Sorts contributions and checks their shape, because extensions may be written without types.
 * @param problemOf - checks the members that are specific to the contribution point
 * @throws an `Error` that names the point and the contribution
 */
export function collectNamed<T extends Named>(
  point: string,
  contributions: readonly T[],
  problemOf: (contribution: T) => string | undefined,
): readonly T[] {
  for (const each of contributions) {
    const name: unknown = (each as Partial<Named> | undefined)?.name;
    if (typeof name !== 'string' || !NAME.test(name)) {
      throw new Error(
        `a contribution to ${point} needs a name of 1 to 128 letters, digits and "_@./-", but has ${JSON.stringify(name)}`,
      );
    }
    const problem = timeoutProblem(each) ?? problemOf(each);
    if (problem !== undefined) throw new Error(`the contribution "${name}" to ${point} is invalid: ${problem}`);
  }
  return [...collectByKey(point, contributions, ({ name }) => name).values()];
}

const timeoutProblem = ({ timeoutMs = 1 }: Named): string | undefined =>
  Number.isFinite(timeoutMs) && timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS
    ? undefined
    : `timeoutMs must be a number from 1 to ${MAX_TIMEOUT_MS}`;
