import type { TaskLogSink } from '@steppe/extension';
import { collectByKey } from '@steppe/runtime';

const NAME = /^[\w@][\w@./-]{0,127}$/;
const MAX_TIMEOUT_MS = 3_600_000;

/** Checks the shape of sinks, because extensions may be written without types. @throws an `Error` that names the sink */
export function checkSinks(sinks: readonly TaskLogSink[]): void {
  for (const sink of sinks) {
    const members = Object(sink) as Partial<Record<keyof TaskLogSink, unknown>>;
    const problem = problemOf(members);
    if (problem !== undefined)
      throw new Error(`the TaskLogSink ${JSON.stringify(members.name)} is invalid: ${problem}`);
  }
  collectByKey('TaskLogSink', sinks, ({ name }) => name);
}

function problemOf(members: Partial<Record<keyof TaskLogSink, unknown>>): string | undefined {
  const { name, write, handleGap, timeoutMs = 1 } = members;
  if (typeof name !== 'string' || !NAME.test(name)) return 'name must have 1 to 128 letters, digits and "_@./-"';
  if (typeof write !== 'function') return 'write must be a function';
  if (handleGap !== undefined && typeof handleGap !== 'function') return 'handleGap must be a function';
  const isInRange = typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS;
  return isInRange ? undefined : `timeoutMs must be a number from 1 to ${MAX_TIMEOUT_MS}`;
}
