import type { Clock, Logger, Phase } from '@steppe/runtime';
import { askMount, DutyService, listStuckMounts } from '@steppe/runtime/internal';
import { reservedName } from '@steppe/values/internal';
import type { StatsSection } from '../stats/stats-section.js';

const CHECK_MS = 5_000;
const ANSWER_MS = 1_000;

/** Names the mounts that do not answer, in the log and in the statistics, and asks them until they do. */
export class StuckMounts extends DutyService implements StatsSection {
  readonly name = reservedName('mounts');
  override readonly phase: Phase = 'storage';
  readonly #logger: Logger;
  #reported: readonly string[] = [];

  constructor(deps: { readonly clock: Clock; readonly logger: Logger }) {
    super({ task: 'check mounts', intervalMs: CHECK_MS }, deps);
    this.#logger = deps.logger;
  }

  read(): Readonly<Record<string, string>> {
    return Object.fromEntries(listStuckMounts().map(({ mountpoint, type }) => [mountpoint, `${type}, stuck`]));
  }

  protected async round(): Promise<void> {
    await Promise.allSettled(listStuckMounts().map((mount) => askMount(mount, mount.mountpoint, ANSWER_MS)));
    const [before, stuck] = [this.#reported, listStuckMounts().map(({ mountpoint }) => mountpoint)];
    this.#reported = stuck;
    for (const mountpoint of new Set([...before, ...stuck])) {
      if (!before.includes(mountpoint)) this.#logger.warn('a mounted file system does not answer', { mountpoint });
      if (!stuck.includes(mountpoint)) this.#logger.info('a mounted file system no longer hangs', { mountpoint });
    }
    const fault = 'a mounted file system does not answer; the log and `steppe agent-info` name it';
    this.#logger.faults?.set(this, stuck.length === 0 ? undefined : fault);
  }
}
