import type { Dependency } from './render/render-messages.js';

/** A change of the data of templates. */
export interface DataChange {
  readonly kind: Dependency['kind'];
  /** Whether the data has been read for the first time. */
  readonly isFirst: boolean;
}

/** Data that a deregistration can change. Another template may have written a list of services to a file. */
const OF_SERVICES: ReadonlySet<Dependency['kind']> = new Set([
  'nomad service',
  'nomad services',
  'service',
  'services',
  'catalog',
  'file',
] as const);

/**
 * Tracks which files have changed only because services have. Their restarts must not deregister the group: groups that
 * read their own or each other's addresses would restart each other for ever.
 */
export class ChangeCauses<File extends object> {
  readonly #readsServices = new WeakSet<File>();
  readonly #byOthers = new Set<File>();

  note(readers: Iterable<File>, { kind, isFirst }: DataChange): void {
    for (const file of readers) {
      if (OF_SERVICES.has(kind)) this.#readsServices.add(file);
      // A new instance of a service may be why a template reads more data.
      else if (!isFirst) this.#byOthers.add(file);
    }
  }

  isOnlyServices(file: File): boolean {
    return this.#readsServices.has(file) && !this.#byOthers.has(file);
  }

  /** Forgets the changes so far. */
  clear(): void {
    this.#byOthers.clear();
  }
}
