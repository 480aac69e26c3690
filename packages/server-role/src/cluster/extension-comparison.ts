import type { LoadedExtension } from '@steppe/extension';
import type { ServerReport } from '@steppe/region/internal';
import type { Logger } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';

/** Far more than the servers of a region. */
const MAX_SERVERS = 100;

/** Compares the extensions of the other servers with those of the leader, and logs each difference once. */
export class ExtensionComparison {
  /** The names of this server's extensions; those from packages as `NAME@VERSION`. */
  readonly own: readonly string[];
  readonly #logger: Logger;
  readonly #logged = new LRUCache<string, string>({ max: MAX_SERVERS });

  constructor(extensions: readonly LoadedExtension[], logger: Logger) {
    this.own = extensions.map(({ name, package: from }) => (from === undefined ? name : `${name}@${from.version}`));
    this.#logger = logger;
  }

  /** @returns the report */
  note(address: string, report: ServerReport): ServerReport {
    const theirs = Array.isArray(report.extensions) ? report.extensions : this.own;
    const lacks = this.own.filter((name) => !theirs.includes(name)).join(',');
    const adds = theirs.filter((name) => !this.own.includes(name)).join(',');
    const difference = `${lacks}\n${adds}`;
    if ((lacks !== '' || adds !== '') && this.#logged.get(address) !== difference) {
      this.#logger.warn('a server has other extensions than the leader', { address, lacks, adds });
    }
    this.#logged.set(address, difference);
    return report;
  }
}
