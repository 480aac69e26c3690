import { quoteJson, sortBytewise } from './json-string.js';

/** The members of a JSON object in their order: the text before each value, and the position of its key. */
type Layout = readonly { readonly prefix: string; readonly position: number }[];

interface TrieNode {
  readonly next: Map<string, TrieNode>;
  layout: Layout | undefined;
  /** The last step from here, which spares most lookups. */
  lastKey: string | undefined;
  last: TrieNode | undefined;
}

/** Keys may be data, so the cache starts over once it has this many of their characters. */
const MAX_SIZE = 50_000;
/** An object with more keys is a table, whose keys do not come again. */
const MAX_KEYS = 64;

const emptyNode = (): TrieNode => ({ next: new Map(), layout: undefined, lastKey: undefined, last: undefined });

/** Sorts and quotes each sequence of keys once, because a log call has the same keys every time. */
export class KeyLayouts {
  readonly #opening: string;
  #root = emptyNode();
  #size = 0;

  /** @param opening - what precedes the first key */
  constructor(opening = '{') {
    this.#opening = opening;
  }

  /** A repeated key has its last position. */
  get(keys: readonly string[]): Layout {
    if (keys.length > MAX_KEYS) return layoutOf(keys, this.#opening);
    if (this.#size > MAX_SIZE) [this.#root, this.#size] = [emptyNode(), 0];
    let node = this.#root;
    for (const key of keys) {
      if (node.lastKey !== key) {
        node.lastKey = key;
        node.last = node.next.get(key);
      }
      if (node.last === undefined) node.next.set(key, (node.last = emptyNode()));
      node = node.last;
    }
    return (node.layout ??= this.#create(keys));
  }

  #create(keys: readonly string[]): Layout {
    this.#size += keys.join().length;
    return layoutOf(keys, this.#opening);
  }
}

function layoutOf(keys: readonly string[], opening: string): Layout {
  const positions = new Map(keys.map((key, position) => [key, position]));
  return sortBytewise([...positions.keys()]).map((key, n) => ({
    prefix: [n === 0 ? opening : ',', quoteJson(key), ':'].join(''),
    position: positions.get(key) ?? 0,
  }));
}
