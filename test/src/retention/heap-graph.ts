interface SnapshotFile {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: readonly string[];
      readonly node_types: readonly [readonly string[]];
      readonly edge_types: readonly [readonly string[]];
    };
  };
  readonly nodes: readonly number[];
  readonly edges: readonly number[];
  readonly strings: readonly string[];
}

export interface HeapEdge {
  readonly type: string;
  /** Empty for an index. */
  readonly name: string;
  readonly to: number;
}

/** Positions of a node's fields. Versions of V8 differ only in those that follow. */
const NODE = { type: 0, name: 1, id: 2, bytes: 3, edges: 4 } as const;
const EDGE_FIELDS = 3;
const MINIFIED_LENGTH = 4;

/** A heap snapshot of V8. Nodes are numbered from 0, which is the root. */
export class HeapGraph {
  readonly size: number;
  readonly #file: SnapshotFile;
  readonly #width: number;
  readonly #firstEdges: Uint32Array;

  constructor(json: string) {
    this.#file = JSON.parse(json) as SnapshotFile;
    this.#width = this.#file.snapshot.meta.node_fields.length;
    this.size = this.#file.nodes.length / this.#width;
    this.#firstEdges = new Uint32Array(this.size + 1);
    for (let node = 0; node < this.size; node += 1) {
      this.#firstEdges[node + 1] = (this.#firstEdges[node] ?? 0) + EDGE_FIELDS * this.#field(node, NODE.edges);
    }
  }

  type(node: number): string {
    return this.#file.snapshot.meta.node_types[0][this.#field(node, NODE.type)] ?? '';
  }

  /** The constructor of an object, `table NAME` for a table of the state, `name()` for a function, and otherwise the type in parentheses. */
  kind(node: number): string {
    const type = this.type(node);
    const name = this.#file.strings[this.#field(node, NODE.name)] ?? '';
    if (type === 'closure') return `${name || 'anonymous'}()`;
    if (type.endsWith('string')) return '(string)';
    if (!['object', 'native', 'synthetic'].includes(type)) return `(${type})`;
    // The library is minified, so its class is known by a field.
    if (name.length <= MINIFIED_LENGTH && this.property(node, 'noDisposeOnSet') !== undefined) return 'LRUCache';
    if (/^_?TableData$/.test(name))
      return `table ${this.#text(this.property(this.property(node, 'table') ?? 0, 'name'))}`;
    // The bundler puts an underscore before classes that refer to themselves.
    return name.startsWith('system / Context') ? '(scope)' : name.replace(/^_/, '');
  }

  /** An object keeps its ID in later snapshots, and newer objects get higher ones. */
  id(node: number): number {
    return this.#field(node, NODE.id);
  }

  bytes(node: number): number {
    return this.#field(node, NODE.bytes);
  }

  /** The references that keep other nodes alive. */
  edges(node: number): readonly HeapEdge[] {
    const found: HeapEdge[] = [];
    this.follow(node, (to, at) => {
      const name = this.#isWeakMapValue(at) ? '(WeakMap)' : this.#edgeName(at);
      found.push({ type: this.#edgeType(at), name, to });
    });
    return found;
  }

  /** Like `edges`, but creates no objects, because a heap has millions of edges. */
  follow(node: number, visit: (to: number, position: number) => void): void {
    // A value of a WeakMap has edges from its key and from the table, but lives only as long as the key.
    const mayBeTable = this.type(node) === 'array';
    for (let at = this.#firstEdges[node] ?? 0; at < (this.#firstEdges[node + 1] ?? 0); at += EDGE_FIELDS) {
      if (this.#edgeType(at) === 'weak' || (mayBeTable && this.#isWeakMapValue(at))) continue;
      visit((this.#file.edges[at + 2] ?? 0) / this.#width, at);
    }
  }

  /** The node that a field refers to. */
  property(node: number, name: string): number | undefined {
    let found: number | undefined;
    this.follow(node, (to, at) => {
      if (this.#edgeName(at) === name) found ??= to;
    });
    return found;
  }

  #text(node: number | undefined): string {
    if (node === undefined) return '';
    if (this.type(node) !== 'concatenated string') return this.#file.strings[this.#field(node, NODE.name)] ?? '';
    return this.#text(this.property(node, 'first')) + this.#text(this.property(node, 'second'));
  }

  #edgeType(at: number): string {
    return this.#file.snapshot.meta.edge_types[0][this.#file.edges[at] ?? 0] ?? '';
  }

  #edgeName(at: number): string {
    const type = this.#edgeType(at);
    return type === 'element' || type === 'hidden' ? '' : (this.#file.strings[this.#file.edges[at + 1] ?? 0] ?? '');
  }

  #isWeakMapValue(at: number): boolean {
    return this.#edgeType(at) === 'internal' && this.#edgeName(at).includes('pair in WeakMap');
  }

  #field(node: number, field: number): number {
    return this.#file.nodes[node * this.#width + field] ?? 0;
  }
}
