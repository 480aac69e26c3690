import type { HeapEdge, HeapGraph } from './heap-graph.js';

/** The objects that are reached along one chain of references, whatever their indexes, and the smaller things below them. */
export interface RetainingPath {
  readonly bytes: number;
  /** Whether the chain leads to external strings whose sizes the snapshot lacks, so that it may retain far more. */
  readonly isLowerBound: boolean;
  /** The number of objects at the end of the chain, and the class of the first. */
  readonly count: number;
  readonly className: string;
  readonly path: string;
}

/** The end of a chain. */
interface Step {
  readonly id: number;
  readonly parent: Step | undefined;
  readonly label: string;
  readonly depth: number;
  readonly firstNode: number;
  children?: Map<string, Step>;
  bytes: number;
  count: number;
  isLowerBound?: boolean;
}

/** A step with a smaller share of the whole counts towards its parent. */
const LEAST_SHARE = 0.005;
const MAX_DEPTH = 32;
/** Further keys of an object count as its elements. */
const MAX_KEYS = 1_000;
const MAX_STEPS = 1_000_000;
const SHOWN_STEPS = 8;
/** Node.js keeps a string that it makes from a buffer outside the heap from this size on, so an unsized string counts this much. */
const EXTERNAL_STRING_BYTES = 1_031_913;
const UNREACHED = -1;
/** V8's references that say nothing to a programmer. */
const SILENT_EDGES: ReadonlySet<string> = new Set(['elements', 'properties', 'table', 'context', 'previous']);
/** V8's own objects, through which the objects of a program are also reached. */
const ENGINE_TYPES: ReadonlySet<string> = new Set(['code', 'object shape']);

/** Charges each object to its shortest chain of references from a root, and lists the largest chains first. */
export function retainingPaths(graph: HeapGraph): RetainingPath[] {
  const steps = chargeSteps(graph);
  const least = LEAST_SHARE * steps.reduce((sum, { bytes }) => sum + bytes, 0);
  const paths: RetainingPath[] = [];
  // Children come after their parents.
  for (const step of steps.toReversed()) {
    const { bytes, count, parent, firstNode, isLowerBound = false } = step;
    if (parent === undefined) continue;
    if (bytes < least) {
      parent.bytes += bytes;
      parent.isLowerBound ||= isLowerBound;
    } else {
      paths.push({ bytes, isLowerBound, count, className: classOf(graph, firstNode), path: pathOf(step) });
    }
  }
  return paths.sort((a, b) => b.bytes - a.bytes);
}

function chargeSteps(graph: HeapGraph): Step[] {
  const root: Step = { id: 0, parent: undefined, label: '', depth: 0, firstNode: 0, bytes: 0, count: 0 };
  const steps = [root];
  const stepOf = new Int32Array(graph.count).fill(UNREACHED, 1);
  const stepBelow = (parent: Step, given: string, firstNode: number): Step => {
    // The links of a list repeat their label.
    if (given === '' || (given === parent.label && given !== '[]') || parent.depth >= MAX_DEPTH) return parent;
    const children = (parent.children ??= new Map());
    const label = children.size < MAX_KEYS || children.has(given) ? given : '[]';
    if (!children.has(label) && steps.length < MAX_STEPS) {
      const step = { id: steps.length, parent, label, depth: parent.depth + 1, firstNode, bytes: 0, count: 0 };
      children.set(label, step);
      steps.push(step);
    }
    return children.get(label) ?? parent;
  };
  // Chains through the program's own objects are preferred to those through V8's roots and compiled code.
  for (let queue = [0], later: number[] = []; queue.length > 0; [queue, later] = [later, []]) {
    const isOfProgram = queue[0] === 0;
    for (const node of queue) {
      const parent = steps[stepOf[node] ?? 0] ?? root;
      for (const edge of graph.edgesOf(node, (target) => stepOf[target] === UNREACHED)) {
        if (edge.type === 'weak') continue;
        const { target } = edge;
        const label = labelOf(graph, edge);
        const step = stepBelow(parent, label, target);
        stepOf[target] = step.id;
        step.bytes += graph.sizeOf(target);
        // The sources of Node.js's own modules are external strings too, but small ones.
        if (isOfProgram && edge.name !== 'source' && graph.isUnsizedString(target)) {
          step.bytes += EXTERNAL_STRING_BYTES;
          step.isLowerBound = true;
        }
        if (label !== '') step.count += 1;
        const isEngine = node === 0 ? graph.typeOf(target) === 'synthetic' : ENGINE_TYPES.has(graph.typeOf(target));
        (isEngine ? later : queue).push(target);
      }
    }
  }
  return steps;
}

function labelOf(graph: HeapGraph, { type, name, target }: HeapEdge): string {
  const targetType = graph.typeOf(target);
  if (targetType === 'synthetic') return graph.nameOf(target).startsWith('(') ? '' : `<${classOf(graph, target)}>`;
  if (type === 'internal' && SILENT_EDGES.has(name)) return '';
  const key = name === '' || /^\d/.test(name) ? '[]' : `.${name}`;
  if (targetType === 'closure') return `${key}(${graph.nameOf(target)})`;
  // The elements of one collection are told apart by their class.
  const className =
    key === '[]' && (targetType === 'object' || targetType === 'native') ? classOf(graph, target) : 'Object';
  return className === 'Object' ? key : `[${className}]`;
}

/** The name of a string is its content, which may be a secret. */
function classOf(graph: HeapGraph, node: number): string {
  const type = graph.typeOf(node);
  return ['object', 'native', 'synthetic'].includes(type) ? graph.nameOf(node) : `(${type})`;
}

function pathOf(last: Step): string {
  const labels: string[] = [];
  for (let step = last; step.parent !== undefined; step = step.parent) labels.unshift(step.label);
  return (labels.length > SHOWN_STEPS ? '...' : '') + labels.slice(-SHOWN_STEPS).join('');
}
