import { decodeJson } from '@steppe/domain/decoding/internal';
import type { SampledHeapNode } from '@steppe/profiling/internal';
import * as v from 'valibot';

/** V8 records at most 255 frames, and adds those of inlined functions. */
const MAX_DEPTH = 1_024;
const MAX_TEXT_LENGTH = 512;

/** Shortens a text of a task, and replaces the characters that terminals act on. */
export const printable = (text: string): string =>
  text.slice(0, MAX_TEXT_LENGTH).replaceAll(/[\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, '?');

const integer = (min: number, max: number): v.GenericSchema<unknown, number> =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max));
const ID = integer(0, 2 ** 32);
const HITS = integer(0, 1_000_000);
/** Scripts of `node:vm` can have negative offsets. */
const POSITION = integer(-(2 ** 31), 2 ** 31);
const CALL_FRAME = v.object({
  functionName: v.string(),
  scriptId: v.string(),
  url: v.string(),
  lineNumber: POSITION,
  columnNumber: POSITION,
});

const CPU_NODE = v.object({
  id: ID,
  callFrame: CALL_FRAME,
  hitCount: v.optional(HITS, 0),
  children: v.optional(v.array(ID), []),
  positionTicks: v.optional(v.array(v.object({ line: POSITION, ticks: HITS })), []),
});

/** V8 lists parents before their children, which rules out cycles. */
function isTree(nodes: v.InferOutput<typeof CPU_NODE>[]): boolean {
  const depths = new Map(nodes.slice(0, 1).map(({ id }) => [id, 0]));
  for (const { id, children } of nodes) {
    const depth = depths.get(id);
    if (depth === undefined || depth > MAX_DEPTH) return false;
    for (const child of children) {
      if (depths.has(child)) return false;
      depths.set(child, depth + 1);
    }
  }
  return true;
}

/** V8's heap sampler records 128 frames. */
const heapNode = (levels = 256): v.GenericSchema<unknown, SampledHeapNode> =>
  v.object({
    id: ID,
    callFrame: CALL_FRAME,
    selfSize: integer(0, 2 ** 40),
    children: v.array(levels === 0 ? v.never('its call tree is too deep') : heapNode(levels - 1)),
  });

/** The lines that the preload of the `node` driver writes. */
const RECORD = v.variant('type', [
  v.object({
    type: v.literal('cpu'),
    nodes: v.pipe(v.array(CPU_NODE), v.check(isTree, 'its call tree is too deep, or not a tree')),
  }),
  v.object({
    type: v.literal('heap'),
    profile: v.object({ head: heapNode(), samples: v.array(v.object({ nodeId: ID, size: integer(1, 2 ** 40) })) }),
    interval: integer(1, 2 ** 40),
  }),
  v.object({ type: v.literal('map'), script: v.string(), url: v.string(), base64: v.string() }),
  v.object({
    type: v.literal('end'),
    durationMs: v.pipe(v.number(), v.minValue(0), v.maxValue(3_600_000)),
    root: v.string(),
  }),
  v.object({ type: v.literal('others'), count: integer(1, 2 ** 22) }),
  v.object({ type: v.literal('error'), message: v.string() }),
]);

export type CaptureRecord = v.InferOutput<typeof RECORD>;

/** Decodes one line at a time, and ignores an unfinished last one. @throws an `Error` that quotes no input */
export function* decodeRecords(capture: Buffer): Generator<CaptureRecord> {
  let start = 0;
  for (let end = capture.indexOf('\n'); end !== -1; end = capture.indexOf('\n', start)) {
    yield decodeJson(RECORD, capture.toString('utf8', start, end), { subject: 'its reply' });
    start = end + 1;
  }
}
