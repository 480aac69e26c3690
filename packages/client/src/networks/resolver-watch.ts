import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { lstatSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { hasResolverFile, RESOLVER_DIRS } from '../drivers/resolver-file.js';
import type { TaskHookContext } from '../hooks/allocation-hook.js';

type WatchedTask = Pick<TaskHookContext, 'state' | 'folders' | 'note'>;

const INTERVAL_MS = 60_000;
const FAULT =
  '/etc/resolv.conf was replaced, so running tasks may have lost their name servers; restart those with a DNS event';
const MESSAGE =
  "The node's /etc/resolv.conf was replaced, so the task may use the node's name servers until it restarts";

/** Reports the tasks that have lost their own `resolv.conf`: the kernel detaches a mount when the file under it is replaced. */
export class ResolverWatch {
  readonly #watched = new Set<WatchedTask>();
  readonly #affected = new Set<WatchedTask>();
  readonly #logger: Logger;
  readonly #duty: Duty;

  constructor(deps: { readonly clock: Clock; readonly logger: Logger }, path = '/etc/resolv.conf') {
    const round = (): void => this.#check(readReplacedAtMs(path));
    this.#logger = deps.logger;
    this.#duty = new Duty({ task: 'check resolv.conf', intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS, round }, deps);
  }

  add(task: WatchedTask): void {
    if (this.#watched.size === 0) this.#duty.start();
    this.#watched.add(task);
  }

  delete(task: WatchedTask): void {
    if (this.#watched.delete(task) && this.#watched.size === 0) void this.#duty.stop();
    if (this.#affected.delete(task) && this.#affected.size === 0) this.#logger.faults?.set(this, undefined);
  }

  #check(replacedAtMs: number): void {
    for (const task of this.#watched) {
      if (task.state().startedAtMs >= replacedAtMs) continue;
      this.delete(task);
      if (!hasResolverFile(task.folders().root)) continue;
      this.#affected.add(task);
      this.#logger.faults?.set(this, FAULT);
      task.note({ type: 'DNS', message: MESSAGE, displayMessage: MESSAGE, details: {} });
    }
  }
}

/** 0 while the file is missing. Tasks do not see what happens in the directories of known resolvers. */
function readReplacedAtMs(path: string): number {
  try {
    const target = realpathSync(path);
    const files = RESOLVER_DIRS.includes(dirname(target)) ? [path] : [path, target];
    return Math.max(...files.map((file) => lstatSync(file).birthtimeMs));
  } catch {
    return 0;
  }
}
