import { decodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { SnapshotScanner, type ReadBytes } from './snapshot-scanner.js';

const NODE_FIELDS = ['type', 'name', 'self_size', 'edge_count'] as const;
const EDGE_FIELDS = ['type', 'name_or_index', 'to_node'] as const;
/** The name of any other object says nothing, or is the content of a string. */
const NAMED_TYPES: ReadonlySet<string> = new Set(['object', 'native', 'synthetic', 'closure']);
const INDEXED_EDGES: ReadonlySet<string> = new Set(['element', 'hidden']);

/** V8 cuts the content of a string off at this length. */
const LONGEST_CONTENT = 1_024;
/** An external string has only a header on the heap, which is smaller than this. */
const HEADER_BYTES = 64;

const NAMES = v.array(v.string());
const fieldList = (needed: readonly string[]): v.GenericSchema<string[]> =>
  v.pipe(
    NAMES,
    v.check((fields) => needed.every((field) => fields.includes(field)), `must include ${needed.join(', ')}`),
  );
const COUNT = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 29));
const HEAD = v.object({
  snapshot: v.object({
    meta: v.object({
      node_fields: fieldList(NODE_FIELDS),
      node_types: v.looseTuple([NAMES]),
      edge_fields: fieldList(EDGE_FIELDS),
      edge_types: v.looseTuple([NAMES]),
    }),
    node_count: COUNT,
    edge_count: COUNT,
  }),
});

export interface HeapEdge {
  readonly type: string;
  /** Empty for an index. */
  readonly name: string;
  readonly target: number;
}

/** The objects of a heap snapshot and their references. Objects are numbered, and the root is 0. */
export class HeapGraph {
  readonly count: number;
  readonly #meta: v.InferOutput<typeof HEAD>['snapshot']['meta'];
  readonly #nodes: Readonly<Record<(typeof NODE_FIELDS)[number], Float64Array>>;
  readonly #edges: Readonly<Record<(typeof EDGE_FIELDS)[number], Uint32Array>>;
  readonly #firstEdges: Float64Array;
  readonly #names: readonly string[];
  readonly #cutNames = new Set<number>();

  /** @throws if the bytes are not a whole snapshot */
  constructor(read: ReadBytes) {
    const scanner = new SnapshotScanner(read);
    const { meta, node_count, edge_count } = decodeJson(HEAD, scanner.readHead(), { subject: 'its head' }).snapshot;
    this.#meta = meta;
    this.count = node_count;
    this.#nodes = scanner.readTable(meta.node_fields, NODE_FIELDS, () => new Float64Array(node_count));
    scanner.skipPast('"edges":[');
    this.#edges = scanner.readTable(meta.edge_fields, EDGE_FIELDS, () => new Uint32Array(edge_count));
    this.#firstEdges = new Float64Array(node_count + 1);
    const isName = new Uint8Array(node_count + edge_count + 1);
    for (let node = 0; node < node_count; node += 1) {
      this.#firstEdges[node + 1] = (this.#firstEdges[node] ?? 0) + (this.#nodes.edge_count[node] ?? 0);
      if (NAMED_TYPES.has(this.typeOf(node))) isName[this.#nodes.name[node] ?? 0] = 1;
    }
    let isConsistent = this.#firstEdges[node_count] === edge_count;
    for (let edge = 0; edge < edge_count; edge += 1) {
      isConsistent &&= this.#targetOf(edge) < node_count && Number.isInteger(this.#targetOf(edge));
      if (!INDEXED_EDGES.has(this.#edgeTypeOf(edge))) isName[this.#edges.name_or_index[edge] ?? 0] = 1;
    }
    if (!isConsistent) throw new Error('it is damaged: its references do not match its objects');
    scanner.skipPast('"strings":[');
    this.#names = scanner.readStrings(
      (index) => isName[index] !== 0,
      (index, bytes) => void (bytes >= LONGEST_CONTENT && this.#cutNames.add(index)),
    );
  }

  typeOf(node: number): string {
    return this.#meta.node_types[0][this.#nodes.type[node] ?? 0] ?? '';
  }

  /** The name of a class or a function. */
  nameOf(node: number): string {
    return this.#names[this.#nodes.name[node] ?? 0] ?? '';
  }

  sizeOf(node: number): number {
    return this.#nodes.self_size[node] ?? 0;
  }

  /** Whether the node is a long string outside the heap whose size is not in the snapshot. Newer versions of V8 link to that. */
  isUnsizedString(node: number): boolean {
    if (this.sizeOf(node) >= HEADER_BYTES || !this.#cutNames.has(this.#nodes.name[node] ?? 0)) return false;
    const sizes = this.edgesOf(node, (target) => this.typeOf(target) === 'native');
    return this.typeOf(node) === 'string' && sizes.next().done === true;
  }

  /** @param isWanted - selects edges by their target */
  *edgesOf(node: number, isWanted: (target: number) => boolean): Generator<HeapEdge> {
    for (let edge = this.#firstEdges[node] ?? 0; edge < (this.#firstEdges[node + 1] ?? 0); edge += 1) {
      const target = this.#targetOf(edge);
      if (!isWanted(target)) continue;
      const type = this.#edgeTypeOf(edge);
      const name = INDEXED_EDGES.has(type) ? '' : (this.#names[this.#edges.name_or_index[edge] ?? 0] ?? '');
      yield { type, target, name };
    }
  }

  #edgeTypeOf(edge: number): string {
    return this.#meta.edge_types[0][this.#edges.type[edge] ?? 0] ?? '';
  }

  #targetOf(edge: number): number {
    return (this.#edges.to_node[edge] ?? 0) / this.#meta.node_fields.length;
  }
}
