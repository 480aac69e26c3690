import type { AllocFiles, FileFrame } from '@steppe/client';
import { sleep, type Clock } from '@steppe/runtime';
import { onAbort, REQUEST_SLICER, WakeableSleep } from '@steppe/runtime/internal';

type Logs = Pick<AllocFiles, 'logVersions' | 'watchLogs'>;

/** The changes of this time are reported together. */
const REST_MS = 500;
/** New allocations, and logs that cannot be watched, are checked this often. */
const POLL_MS = 4_000;
/** Watched logs are checked this often, because a watch can miss a change. */
const RECHECK_MS = 30_000;

/**
 * Names each log as `<allocation>/<task>.<type>` when it is found, and with `follow` again whenever it has changed.
 * @param list - returns the current allocations by their IDs
 */
export async function* followLogChanges(
  list: () => ReadonlyMap<string, Logs>,
  { follow, clock, signal }: { readonly follow: boolean; readonly clock: Clock; readonly signal: AbortSignal },
): AsyncGenerator<FileFrame> {
  const watches = new Map<string, LogsWatch>();
  const pause = new WakeableSleep({ clock });
  const release = onAbort(signal, () => pause.wake());
  try {
    while (!signal.aborted) {
      const current = list();
      for (const [id, watch] of watches) {
        if (current.has(id)) continue;
        watch.cancel?.();
        watches.delete(id);
      }
      for (const [id, logs] of current) {
        const watch = watches.get(id) ?? new LogsWatch();
        watches.set(id, watch);
        if (watch.dueMs > clock.monotonic()) continue;
        await REQUEST_SLICER.next('long');
        for (const name of await watch.check(logs, clock, pause)) {
          yield { file: `${id}/${name}`, offset: 0, data: Buffer.alloc(0), fileEvent: '' };
        }
      }
      if (!follow) return;
      await sleep(clock, REST_MS, { signal }).catch(() => undefined);
      await pause.wait(POLL_MS - REST_MS);
    }
  } finally {
    release();
    for (const watch of watches.values()) watch.cancel?.();
  }
}

/** What one stream knows about the logs of one allocation. */
class LogsWatch {
  dueMs = 0;
  cancel: (() => void) | undefined;
  #versions: ReadonlyMap<string, string> = new Map();

  /** @returns the names of the logs that have changed since the last check */
  async check(logs: Logs, clock: Clock, pause: WakeableSleep): Promise<readonly string[]> {
    this.cancel?.();
    this.dueMs = clock.monotonic() + RECHECK_MS;
    const onChange = (): void => {
      this.dueMs = 0;
      pause.wake();
    };
    // The watch begins first, so that no change falls between the two steps.
    this.cancel = await logs.watchLogs(onChange).catch(() => undefined);
    // One task that has removed its directory must not end the stream for the others.
    const versions = await logs.logVersions().catch(() => undefined);
    if (this.cancel === undefined || versions === undefined) this.dueMs = clock.monotonic() + POLL_MS;
    const before = this.#versions;
    this.#versions = versions ?? before;
    return [...this.#versions].filter(([name, version]) => before.get(name) !== version).map(([name]) => name);
  }
}
