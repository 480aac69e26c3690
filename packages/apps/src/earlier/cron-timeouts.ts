// Earlier command lines would lose all cron tasks over a key that they do not know, so time limits are stored beside the tasks.
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { CRON_TASKS } from '../project/package-settings.js';
import type { AppSpec, Strings } from '../record/app-spec.js';

type Cron = AppSpec['cron'];

function withoutTimeout(task: Cron[string]): Cron[string] {
  const { timeout: _, ...rest } = task;
  return rest;
}

export function splitTimeouts(tasks: Cron): { readonly cron: Cron; readonly cronTimeouts?: Strings } {
  const all = Object.entries(tasks);
  const limited = all.flatMap(([name, { timeout }]) => (timeout === undefined ? [] : [[name, timeout] as const]));
  return {
    cron: Object.fromEntries(all.map(([name, task]) => [name, withoutTimeout(task)])),
    ...(limited.length > 0 && { cronTimeouts: Object.fromEntries(limited) }),
  };
}

export function withTimeouts(cron: Cron, timeouts: Strings = {}): Cron {
  const all = Object.entries(cron).map(([name, task]) => [
    name,
    Object.hasOwn(timeouts, name) ? { ...task, timeout: timeouts[name] } : task,
  ]);
  return tryDecodeValue(CRON_TASKS, Object.fromEntries(all)) ?? cron;
}
