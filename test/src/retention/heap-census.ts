import type { HeapGraph } from './heap-graph.js';

/** Classes and tables that fill on purpose, with their bounds. What only they keep alive is no leak. */
export const BOUNDED_BUFFERS: ReadonlyMap<string, string> = new Map([
  ['LogTail', 'the newest writes, for event streams; halved at 2,048 writes or 8 MiB of encoded rows'],
  [
    'RecentIndexes',
    'the keys that changed last, for blocking queries; 8,192 keys, about 2 MB, for each table and index',
  ],
  ['EncodedLists', 'replies to list requests; 256 replies or 16 MiB for each route'],
  ['LRUCache', 'other caches, such as that for the events of 64 writes; each has a fixed capacity'],
  ['ClientTokenResolver', '128 ACL tokens and 128 refusals'],
  ['RecentEvents', 'the history of jobs, nodes and servers; trimmed at 1,800 events'],
  ['UsageRing', 'resource usage of the last hour; 240 points'],
  ['PartSharing', 'strings that rows share; 65,536 for each table'],
  ['MetricsRegistry', '10,000 series of each type, with their values of the last minute'],
  ['table steppe.alloc_tombstones', 'orders to remove the 10,000 allocations that were deleted last'],
]);

/** V8 compiles and specializes functions for hours, as they become hot. */
const CODE_TYPES = new Set(['code', 'object shape']);
/** Nodes that are part of another value, or that V8 creates for itself. */
const INTERNAL_TYPES = new Set([...CODE_TYPES, 'hidden', 'array', 'native', 'synthetic', 'number']);
const PATH_LENGTH = 8;
const PATH_SAMPLES = 500;

/** Counts what is alive in a heap, apart from compiled code and bounded buffers. */
export class HeapCensus {
  /** Sizes on the JavaScript heap. */
  readonly bytes: { readonly data: number; readonly buffers: number; readonly code: number };
  readonly newestId: number;
  readonly #graph: HeapGraph;
  /** Each node's predecessor on a shortest path from the root; -1 until it is reached. */
  readonly #parents: Int32Array;
  readonly #values: readonly number[];

  constructor(graph: HeapGraph) {
    this.#graph = graph;
    this.#parents = new Int32Array(graph.size).fill(-1, 1);
    const isCode = (node: number): boolean => CODE_TYPES.has(graph.type(node));
    const isBuffer = (node: number): boolean => graph.type(node) === 'object' && BOUNDED_BUFFERS.has(graph.kind(node));
    const data = this.#walk([0], (node) => isCode(node) || isBuffer(node));
    const buffers = this.#walk(data.border.filter(isBuffer), isCode);
    const code = this.#walk([...data.border.filter(isCode), ...buffers.border], () => false);
    const bytesOf = (nodes: readonly number[]): number =>
      nodes.reduce((sum, node) => sum + (graph.type(node) === 'native' ? 0 : graph.bytes(node)), 0);
    this.bytes = { data: bytesOf(data.inside), buffers: bytesOf(buffers.inside), code: bytesOf(code.inside) };
    // The buffers themselves count, because their number must not grow.
    this.#values = [...data.inside, ...data.border].filter(
      (node) => !INTERNAL_TYPES.has(graph.type(node)) && !this.#isCachedString(node),
    );
    this.newestId = this.#values.reduce((newest, node) => Math.max(newest, graph.id(node)), 0);
  }

  /** Counts the values up to an ID by kind, and the listeners of the emitters among them. Timers are `Timeout`s. */
  count(upToId: number): Map<string, number> {
    const counts = new Map<string, number>();
    for (const node of this.#values) {
      if (this.#graph.id(node) > upToId) continue;
      add(counts, this.#graph.kind(node), 1);
      this.#countListeners(node, counts);
    }
    return counts;
  }

  /** The most common retainer path among the values of a kind in a range of IDs; empty if there are none. */
  retainerOf(kind: string, afterId: number, upToId: number): string {
    const graph = this.#graph;
    const nodes = this.#values.filter(
      (node) => graph.id(node) > afterId && graph.id(node) <= upToId && graph.kind(node) === kind,
    );
    const paths = new Map<string, number>();
    const stride = Math.ceil(nodes.length / PATH_SAMPLES);
    for (const node of nodes.filter((_, i) => i % stride === 0)) add(paths, this.#pathTo(node), 1);
    return [...paths].toSorted(([, a], [, b]) => b - a)[0]?.[0] ?? '';
  }

  /** V8 keeps strings in caches of its own, for example those of recently formatted numbers. */
  #isCachedString(node: number): boolean {
    if (!this.#graph.type(node).endsWith('string')) return false;
    for (let holder = node; holder !== 0; holder = this.#parents[holder] ?? 0) {
      if (['object', 'closure'].includes(this.#graph.type(holder))) return false;
    }
    return true;
  }

  /** Adding the same function to an emitter again creates no object, so listeners have their own count. */
  #countListeners(node: number, counts: Map<string, number>): void {
    const graph = this.#graph;
    const events = graph.property(node, '_events');
    for (const { name, to } of events === undefined ? [] : graph.edges(events)) {
      if (graph.kind(to) !== 'Array') continue;
      const listeners = graph.edges(to).filter(({ type }) => type === 'element');
      add(counts, `listeners for ${name} of ${graph.kind(node)}`, listeners.length);
    }
  }

  #pathTo(target: number): string {
    const graph = this.#graph;
    // A set shortens linked lists to one step.
    const steps = new Set<string>();
    for (let node = target; node !== 0 && steps.size < PATH_LENGTH; node = this.#parents[node] ?? 0) {
      const parent = this.#parents[node] ?? 0;
      if (INTERNAL_TYPES.has(graph.type(parent))) continue;
      const name = graph.edges(parent).find(({ to }) => to === node)?.name;
      steps.add(name ? `${graph.kind(parent)}.${name}` : graph.kind(parent));
    }
    return [...steps].toReversed().join(' > ');
  }

  /** Visits the nodes that no earlier walk has reached, breadth first, and does not enter those on the border. */
  #walk(inside: number[], isBorder: (node: number) => boolean): { inside: number[]; border: number[] } {
    const border: number[] = [];
    for (const node of inside) {
      this.#graph.follow(node, (to) => {
        if (this.#parents[to] !== -1) return;
        this.#parents[to] = node;
        (isBorder(to) ? border : inside).push(to);
      });
    }
    return { inside, border };
  }
}

function add(counts: Map<string, number>, key: string, amount: number): void {
  counts.set(key, (counts.get(key) ?? 0) + amount);
}
