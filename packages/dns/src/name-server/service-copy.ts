import { LRUCache } from '@steppe/values/internal';
import type { CatalogMirror } from '../catalog/catalog.js';
import { byLowerCase, type Names } from '../catalog/names.js';
import type { Instance, Service } from '../catalog/service-source.js';

/** Measured as JSON; enough for about 50,000 instances. */
const MAX_BYTES = 4 * 2 ** 20;

/** The services as the agent has last seen them. */
export class ServiceCopy implements CatalogMirror {
  readonly #names = new Map<string, Names | undefined>();
  readonly #instances = new LRUCache<string, readonly Instance[]>({
    maxSize: MAX_BYTES,
    sizeCalculation: (instances, key) => key.length + JSON.stringify(instances).length,
  });

  setNames(namespace: string, names: readonly string[] | undefined): void {
    const before = [...(this.#names.get(namespace)?.values() ?? [])].flat();
    // After a denial, the instances cannot be looked up. They stay, because unchanged ones may not be sent again.
    const kept = new Set(names ?? before);
    for (const name of before) if (!kept.has(name)) this.#instances.delete(`${namespace}/${name}`);
    this.#names.set(namespace, names && byLowerCase(names));
  }

  setService(namespace: string, { name, instances }: Service): void {
    this.#instances.set(`${namespace}/${name}`, instances);
  }

  get(namespace: string, name: string): readonly Instance[] | undefined {
    return this.#instances.get(`${namespace}/${name}`);
  }

  /** The instances in the first of the namespaces that has the service; `undefined` if they are unknown. */
  lookup(name: string, namespaces: readonly string[]): readonly Instance[] | undefined {
    for (const namespace of namespaces) {
      const names = this.#names.get(namespace);
      if (names === undefined) return undefined;
      const found = names.get(name)?.map((spelling) => this.get(namespace, spelling));
      // The zone reuses its records as long as it gets the same list.
      if (found?.length === 1) return found[0];
      if (found !== undefined) return found.every((each) => each !== undefined) ? found.flat() : undefined;
    }
    return [];
  }
}
