import type { CallFrame, SourcePositions } from '../stack/source-positions.js';
import type { Frame, StackSample } from '../stack/stack-profile.js';
import { countObjects } from './count-objects.js';

/** The result of V8's sampler: the call tree, and one entry per sample with the bytes that it stands for. */
export interface SampledHeap {
  readonly head: SampledHeapNode;
  readonly samples: readonly { readonly nodeId: number; readonly size: number }[];
}

export interface SampledHeapNode {
  readonly id: number;
  readonly callFrame: CallFrame;
  /** Bytes allocated directly in this function, extrapolated from the samples. */
  readonly selfSize: number;
  readonly children: readonly SampledHeapNode[];
}

/**
 * Objects by the stack that allocated them: `[objects, bytes]`, both extrapolated from the samples.
 * @param interval - the average number of bytes between two samples
 */
export function heapSamples(profile: SampledHeap, interval: number, positions: SourcePositions): StackSample[] {
  const weights = new Map<number, Map<number, number>>();
  for (const { nodeId, size } of profile.samples) {
    const ofNode = weights.get(nodeId) ?? new Map<number, number>();
    weights.set(nodeId, ofNode.set(size, (ofNode.get(size) ?? 0) + 1));
  }
  const samples: StackSample[] = [];
  const pending: { readonly node: SampledHeapNode; readonly callers: readonly Frame[] }[] = [
    { node: profile.head, callers: [] },
  ];
  // Iterative, because stacks may be as deep as those of the program.
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { node, callers } = next;
    const stack = node === profile.head ? [] : [positions.frameOf(node.callFrame), ...callers];
    if (node.selfSize > 0) {
      samples.push({ stack, values: [countObjects(weights.get(node.id), node.selfSize, interval), node.selfSize] });
    }
    for (const child of node.children) pending.push({ node: child, callers: stack });
  }
  return samples;
}
