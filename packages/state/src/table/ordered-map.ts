import sortedBTree from 'sorted-btree';

// The package is CommonJS, so its default export is nested.
const BTree = sortedBTree.default;

const EAGER_VALUES = 64;

const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** An immutable ordered map. {@link OrderedMap.change} uses structural sharing. */
export class OrderedMap<V> {
  readonly #tree: InstanceType<typeof BTree<string, V>>;

  private constructor(tree: InstanceType<typeof BTree<string, V>>) {
    this.#tree = tree;
  }

  static empty<V>(): OrderedMap<V> {
    return new OrderedMap<V>(new BTree<string, V>(undefined, compareStrings));
  }

  get size(): number {
    return this.#tree.size;
  }

  get(key: string): V | undefined {
    return this.#tree.get(key);
  }

  /** All values in key order. */
  values(): Iterable<V> {
    // An array is several times faster than the tree's iterator, but a caller may only want the first of many.
    return this.size <= EAGER_VALUES ? this.#tree.valuesArray() : this.#tree.values();
  }

  /** Returns a map with the changes that `work` makes through `set` and `remove`. This map stays the same. */
  change(work: (set: (key: string, value: V) => void, remove: (key: string) => void) => void): OrderedMap<V> {
    const tree = this.#tree.clone();
    work(
      (key, value) => void tree.set(key, value),
      (key) => void tree.delete(key),
    );
    return new OrderedMap(tree);
  }

  /**
   * Entries whose key starts with `prefix`, in ascending or descending order.
   * @param from - the first key to include, in the requested order
   */
  *entries({ prefix = '', from, reverse = false }: RangeOptions = {}): Generator<[string, V]> {
    const entries = reverse
      ? this.#tree.entriesReversed(upperEnd(prefix, from))
      : this.#tree.entries(from !== undefined && from > prefix ? from : prefix);
    for (const entry of entries) {
      const [key] = entry;
      if (key.startsWith(prefix)) yield entry;
      // In descending order, keys above the prefix come first.
      else if (!reverse || key < prefix) return;
    }
  }
}

/** Where a descending read of `prefix` starts; `undefined` for the end of the map. */
function upperEnd(prefix: string, from: string | undefined): string | undefined {
  // No key with this prefix is greater, because U+FFFF is not a character.
  const end = prefix === '' ? undefined : `${prefix}\uffff`;
  if (from === undefined) return end;
  return end === undefined || from < end ? from : end;
}

export interface RangeOptions {
  readonly prefix?: string;
  readonly from?: string;
  readonly reverse?: boolean;
}
