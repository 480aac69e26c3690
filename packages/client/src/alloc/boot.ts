import type { Clock } from '@steppe/runtime';
import { processId } from '@steppe/runtime';
import { uptime } from 'node:os';
import type { AllocRecord } from './alloc-record.js';

/** The time from a start of the machine until its shutdown. */
export interface Boot {
  /** Empty if the system has no such id. */
  readonly id: string;
  /** Unix milliseconds. */
  readonly startedAtMs: number;
}

/** The first process identifies the boot, so that the restart of a container that the agent runs in counts as well. */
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
