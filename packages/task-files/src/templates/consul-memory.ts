import type { AllocHookContext } from '@steppe/client';

type Memory = Pick<AllocHookContext, 'recall' | 'remember'>;

/** No task has a slash in its name, which is the key of its notices. */
const keyOf = (task: string): string => `${task}/consul`;

const stored = (memory: Memory): Readonly<Record<string, unknown>> => ({ ...Object(memory.recall()) });

/**
 * Whether the node had Consul when the files of a task were rendered. `keyOrDefault` also has a result without Consul,
 * which must not replace a value from it.
 */
export const hadConsul = (memory: Memory, task: string): boolean => stored(memory)[keyOf(task)] === true;

export async function rememberConsul(memory: Memory, task: string, hasConsul: boolean): Promise<void> {
  if (hasConsul !== hadConsul(memory, task)) await memory.remember({ ...stored(memory), [keyOf(task)]: hasConsul });
}
