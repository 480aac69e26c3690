import type { CallFrame, SourcePositions } from '../stack/source-positions.js';
import type { Frame, StackSample } from '../stack/stack-profile.js';

/** The result of V8's sampler: the call tree, and one entry per sample. */
export interface SampledHeap {
  readonly head: SampledHeapNode;
  readonly samples: readonly { readonly nodeId: number }[];
}

export interface SampledHeapNode {
  readonly id: number;
  readonly callFrame: CallFrame;
  /** Bytes allocated directly in this function, extrapolated from the samples. */
  readonly selfSize: number;
  readonly children: readonly SampledHeapNode[];
}

/**
 * Live objects by the stack that allocated them: `[objects, bytes, objects, bytes]`. V8 extrapolates the bytes from the
 * samples. Objects are the samples themselves, because their actual number is unknown.
 */
export function heapSamples(profile: SampledHeap, positions: SourcePositions): StackSample[] {
  const counts = new Map<number, number>();
  for (const { nodeId } of profile.samples) counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
  const samples: StackSample[] = [];
  const pending: { readonly node: SampledHeapNode; readonly callers: readonly Frame[] }[] = [
    { node: profile.head, callers: [] },
  ];
  // Iterative, because stacks may be as deep as those of the program.
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { node, callers } = next;
    const stack = node === profile.head ? [] : [positions.frameOf(node.callFrame), ...callers];
    if (node.selfSize > 0) {
      const objects = counts.get(node.id) ?? 1;
      samples.push({ stack, values: [objects, node.selfSize, objects, node.selfSize] });
    }
    for (const child of node.children) pending.push({ node: child, callers: stack });
  }
  return samples;
}
