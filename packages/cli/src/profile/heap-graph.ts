import { decodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

const NAMES = v.array(v.string());
const HEAD = v.object({
  snapshot: v.object({
    meta: v.object({
      node_fields: NAMES,
      node_types: v.looseTuple([NAMES]),
      edge_fields: NAMES,
      edge_types: v.looseTuple([NAMES]),
    }),
    node_count: v.number(),
    edge_count: v.number(),
  }),
});
const [ZERO, NINE, NEWLINE, QUOTE] = [48, 57, 10, 34];

export interface HeapEdge {
  readonly type: string;
  /** Empty for an index. */
  readonly name: string;
  readonly target: number;
}

/** The objects of a heap snapshot, numbered from the root on. It is read in place, because it can exceed the longest string. */
export class HeapGraph {
  readonly count: number;
  readonly #file: Buffer;
  readonly #meta: v.InferOutput<typeof HEAD>['snapshot']['meta'];
  readonly #nodes: Float64Array;
  readonly #edges: Float64Array;
  readonly #firstEdges: Uint32Array;
  /** V8 writes each string on a line of its own. */
  readonly #stringStarts: number[] = [];

  /** @throws if the file is not a whole snapshot as V8 writes it */
  constructor(file: Buffer) {
    this.#file = file;
    if (!file.subarray(-8).toString().trimEnd().endsWith(']}')) throw new Error('it is not a whole heap snapshot');
    const head = file.toString('utf8', 0, this.#find('"nodes":['));
    const { meta, node_count, edge_count } = decodeJson(HEAD, `${head}]}`, { subject: 'its head' }).snapshot;
    this.#meta = meta;
    this.count = node_count;
    this.#nodes = this.#readNumbers('"nodes":[', node_count * meta.node_fields.length);
    this.#edges = this.#readNumbers('"edges":[', edge_count * meta.edge_fields.length);
    this.#firstEdges = new Uint32Array(node_count + 1);
    for (let node = 0; node < node_count; node += 1) {
      this.#firstEdges[node + 1] = (this.#firstEdges[node] ?? 0) + this.#field(node, 'edge_count');
    }
    for (let at = this.#find('"strings":['); at > 0; at = file.indexOf(NEWLINE, at) + 1) {
      if (file[at] === QUOTE) this.#stringStarts.push(at);
    }
  }

  typeOf(node: number): string {
    return this.#meta.node_types[0][this.#field(node, 'type')] ?? '';
  }

  nameOf(node: number): string {
    return this.#string(this.#field(node, 'name'));
  }

  sizeOf(node: number): number {
    return this.#field(node, 'self_size');
  }

  /** @param wanted - selects edges by their target, before their names are read */
  *edgesOf(node: number, wanted: (target: number) => boolean): Generator<HeapEdge> {
    const { edge_fields: fields, edge_types: types, node_fields: nodeFields } = this.#meta;
    for (let edge = this.#firstEdges[node] ?? 0; edge < (this.#firstEdges[node + 1] ?? 0); edge += 1) {
      const read = (field: string): number => this.#edges[edge * fields.length + fields.indexOf(field)] ?? 0;
      const target = read('to_node') / nodeFields.length;
      if (!(target < this.count) || !wanted(target)) continue;
      const type = types[0][read('type')] ?? '';
      yield { type, target, name: type === 'element' || type === 'hidden' ? '' : this.#string(read('name_or_index')) };
    }
  }

  #field(node: number, name: string): number {
    const fields = this.#meta.node_fields;
    return this.#nodes[node * fields.length + fields.indexOf(name)] ?? 0;
  }

  /** The string as the file has it, with JSON's escapes. */
  #string(index: number): string {
    const start = this.#stringStarts[index] ?? 0;
    const end = this.#file.lastIndexOf(QUOTE, (this.#stringStarts[index + 1] ?? this.#file.length) - 1);
    return this.#file.toString('latin1', start + 1, end);
  }

  /** The position after a text. */
  #find(text: string): number {
    const at = this.#file.indexOf(text);
    if (at === -1) throw new Error('it is not a heap snapshot');
    return at + text.length;
  }

  #readNumbers(section: string, count: number): Float64Array {
    const file = this.#file;
    if (!(count <= file.length)) throw new Error('it is not a whole heap snapshot');
    const numbers = new Float64Array(count);
    let [index, value] = [0, -1];
    for (let at = this.#find(section); index < count && at < file.length; at += 1) {
      const byte = file[at] ?? 0;
      if (byte >= ZERO && byte <= NINE) value = Math.max(0, value) * 10 + byte - ZERO;
      else if (value >= 0) {
        numbers[index] = value;
        index += 1;
        value = -1;
      }
    }
    return numbers;
  }
}
