import { quoteJson, sortBytewise } from './json-value.js';

/** The members of a JSON object in their order: the text before each value, and the position of its key. */
type Layout = readonly { readonly prefix: string; readonly position: number }[];

interface TrieNode {
  readonly next: Map<string, TrieNode>;
  layout: Layout | undefined;
}

/** Keys may be data, so the cache starts over once it has this many of their characters. */
const MAX_SIZE = 50_000;

const emptyNode = (): TrieNode => ({ next: new Map(), layout: undefined });

/** Sorts and quotes each sequence of keys once, because a log call has the same keys every time. */
export class KeyLayouts {
  #root = emptyNode();
  #size = 0;

  /** A repeated key has its last position. */
  get(keys: readonly string[]): Layout {
    if (this.#size > MAX_SIZE) [this.#root, this.#size] = [emptyNode(), 0];
    let node = this.#root;
    for (const key of keys) {
      let next = node.next.get(key);
      if (next === undefined) node.next.set(key, (next = emptyNode()));
      node = next;
    }
    return (node.layout ??= this.#create(keys));
  }

  #create(keys: readonly string[]): Layout {
    this.#size += keys.join().length;
    const positions = new Map(keys.map((key, position) => [key, position]));
    return sortBytewise([...positions.keys()]).map((key, n) => ({
      prefix: [n === 0 ? '{' : ',', quoteJson(key), ':'].join(''),
      position: positions.get(key) ?? 0,
    }));
  }
}
