/** An object with its references as `[name or index, target, type]`. */
export interface FakeObject {
  readonly name?: string;
  readonly type?: string;
  readonly size?: number;
  readonly edges?: readonly (readonly [string | number, number, string?])[];
}

const NODE_TYPES = ['object', 'string', 'synthetic', 'closure'];
const EDGE_TYPES = ['property', 'element', 'weak', 'internal'];

/** A heap snapshot in V8's format. The first object is the root. */
export function heapSnapshotText(objects: readonly FakeObject[]): string {
  const strings = new Map([['<dummy>', 0]]);
  const indexOf = (text: string): number => strings.get(text) ?? strings.set(text, strings.size).size - 1;
  const nodes = objects.flatMap(({ name = 'Object', type = 'object', size = 0, edges = [] }, id) => [
    NODE_TYPES.indexOf(type),
    indexOf(name),
    id,
    size,
    edges.length,
  ]);
  const edges = objects
    .flatMap((object) => object.edges ?? [])
    .flatMap(([name, target, type = typeof name === 'number' ? 'element' : 'property']) => [
      EDGE_TYPES.indexOf(type),
      typeof name === 'number' ? name : indexOf(name),
      target * 5,
    ]);
  const meta = {
    node_fields: ['type', 'name', 'id', 'self_size', 'edge_count'],
    node_types: [NODE_TYPES, 'string'],
    edge_fields: ['type', 'name_or_index', 'to_node'],
    edge_types: [EDGE_TYPES, 'string_or_number'],
  };
  const snapshot = { meta, node_count: objects.length, edge_count: edges.length / 3 };
  return JSON.stringify({ snapshot, nodes, edges, samples: [], strings: [...strings.keys()] });
}
