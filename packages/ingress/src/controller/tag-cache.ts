import { createHash } from 'node:crypto';
import { confineTags, type ConfinedTags } from '../tags/confine-tags.js';

/** Keeps the confined tags of one catalog for the next, because confining is most of its cost, and few tags change. */
export class TagCache {
  #earlier = new Map<string, ConfinedTags>();
  #current = new Map<string, ConfinedTags>();

  readonly confine: typeof confineTags = (service, scope) => {
    const input = JSON.stringify([service, scope.namespace, scope.trust]);
    const key = createHash('sha256').update(input).digest('base64');
    const confined = this.#earlier.get(key) ?? confineTags(service, scope);
    this.#current.set(key, confined);
    return confined;
  };

  /** Forgets the tags that have not been asked for since the last call. */
  sweep(): void {
    [this.#earlier, this.#current] = [this.#current, new Map()];
  }
}
