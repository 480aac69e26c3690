import type { Clock } from '@steppe/runtime';
import { processId } from '@steppe/runtime/internal';
import { uptime } from 'node:os';
import type { AllocRecord } from './alloc-record.js';

/** One boot of the host. */
export interface Boot {
  /** Empty if the system has no such id. */
  readonly id: string;
  /** Unix milliseconds. */
  readonly startedAtMs: number;
}

/** PID 1 identifies the boot, so that a restart of the container that the agent runs in counts as a reboot. */
export function currentBoot(clock: Clock): Boot {
  const { boot, start } = processId(1);
  return { id: boot === undefined ? '' : `${boot}/${start}`, startedAtMs: clock.now() - uptime() * 1_000 };
}

/** Whether the tasks of a record belong to an earlier boot. */
export function isRebooted(record: Pick<AllocRecord, 'boot' | 'tasks'>, boot: Boot): boolean {
  if (record.boot !== undefined && boot.id !== '') return record.boot !== boot.id;
  // Without ids, only the clock can tell.
  const events = Object.values(record.tasks).flatMap(({ state }) => state.events);
  return events.length > 0 && events.every(({ timeMs }) => timeMs < boot.startedAtMs);
}
