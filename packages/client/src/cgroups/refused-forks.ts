import type { Clock, Timer } from '@steppe/runtime';
import { PROCESSES } from '@steppe/runtime/internal';
import { dirname, join } from 'node:path';
import { CGROUP_ROOT, readCgroupFile } from './cgroup-files.js';
import type { CgroupPlan } from './cgroup-plan.js';

const POLL_MS = 5_000;

/** The cgroup that counts the processes of a task. Tasks of earlier releases have none. */
export function pidsCgroup({ files = [] }: Partial<CgroupPlan> = {}): string | undefined {
  const file = files.find(({ path }) => path.endsWith('/pids.max'));
  return file && dirname(file.path);
}

/** The same for a container; `undefined` if its engine is on another machine, or in another PID namespace. */
export function findContainerPidsCgroup(containerId: string, pid: number): string | undefined {
  const table = readCgroupFile(join(PROCESSES, `${pid}`, 'cgroup'));
  const [, controller = '', path = ''] = /^\d+:(pids):(.*)/m.exec(table) ?? /^0:():(.*)/m.exec(table) ?? [];
  return path.includes(containerId) ? join(CGROUP_ROOT, controller, path) : undefined;
}

/** A message for the user if the kernel has refused a process or thread in this cgroup; empty otherwise. */
export function explainRefusedForks(cgroup: string | undefined): string {
  if (cgroup === undefined) return '';
  const read = (name: string): string => readCgroupFile(join(cgroup, `pids.${name}`)).trim();
  if (!/^max [1-9]/m.test(read('events'))) return '';
  // The counter may include refusals by an ancestor. The peak tells them apart, but older kernels lack it.
  const [limit, peak] = [read('max'), read('peak')];
  if (limit === 'max' || (peak !== '' && Number(peak) < Number(limit))) {
    return 'Reached a limit on processes and threads that the task shares with others';
  }
  return `Reached the limit of ${limit} processes and threads${peak === '' ? ', or one that the task shares with others' : ''}`;
}

/** Reports the first refusal, because a program only gets EAGAIN, and often keeps running. */
export function watchRefusedForks(
  cgroup: string | undefined,
  { clock, report }: { readonly clock: Clock; readonly report: ((message: string) => void) | undefined },
): Timer | undefined {
  if (cgroup === undefined || report === undefined) return undefined;
  const ticker = clock.setTicker(POLL_MS, () => {
    const message = explainRefusedForks(cgroup);
    if (message === '') return;
    ticker.cancel();
    report(message);
  });
  return ticker;
}
