import { SourcePositions, type CallFrame, type Frame, type StackProfile, type StackSample } from '@steppe/profiling';
import { cpuProfile, heapSamples, SourceMap, StackTotals } from '@steppe/profiling/internal';
import { readBody } from '@steppe/runtime/http/internal';
import { decodeRecords, printable, type CaptureRecord } from './capture-records.js';
import { SAMPLING_INTERVALS, type TaskProfileKind } from './conversion.js';

const MAX_CAPTURE_BYTES = 160 * 1_024 * 1_024;
/** Further stacks are added up as `(other)`. */
const MAX_STACKS = 10_000;
const MAX_FRAMES = 500_000;

/**
 * Builds the profile of a task from its untrusted reply. It opens no file: source maps are part of the reply.
 * @throws an `Error` with a printable reason
 */
export async function decodeCapture(
  reply: AsyncIterable<Uint8Array>,
  { kind, timeMs }: { readonly kind: TaskProfileKind; readonly timeMs: number },
): Promise<StackProfile> {
  const capture = await readBody(reply, MAX_CAPTURE_BYTES);
  // Source maps follow the samples. Two passes keep only one slice of those on the heap.
  const { positions, durationMs } = decodeTrailer(capture);
  const facts = { timeMs, durationMs, intervalMs: SAMPLING_INTERVALS.cpu / 1_000 };
  const samplesOf = (record: CaptureRecord): readonly StackSample[] => {
    if (record.type !== kind) return [];
    if (record.type === 'heap') return heapSamples(record.profile, record.interval, positions);
    const profile = { nodes: record.nodes, startTime: 0, endTime: 0 };
    return cpuProfile([{ thread: 'main', profile }], positions, facts).samples;
  };
  const totals = new StackTotals(MAX_STACKS, MAX_FRAMES);
  let period = 0;
  let others = 0;
  for (const record of decodeRecords(capture)) {
    if (record.type === 'heap') period = record.interval;
    if (record.type === 'others') others = record.count;
    for (const sample of samplesOf(record)) totals.add(sample);
  }
  const head = kind === 'cpu' ? cpuProfile([], positions, facts) : { ...HEAP_PROFILE, period, timeMs, durationMs };
  const notice = `The task has ${others} other Node.js process${others === 1 ? '' : 'es'}, which this profile does not show`;
  return { ...head, comments: [...head.comments, ...(others === 0 ? [] : [notice])], samples: totals.samples() };
}

const HEAP_PROFILE = {
  sampleTypes: [
    { type: 'inuse_objects', unit: 'count' },
    { type: 'inuse_space', unit: 'bytes' },
  ],
  periodType: { type: 'space', unit: 'bytes' },
  comments: [
    'objects that were allocated during the capture and were still in use at its end; sizes and counts are estimates',
  ],
};

interface MapParts {
  readonly url: string;
  readonly parts: Buffer[];
}

function decodeTrailer(capture: Buffer): { readonly positions: SourcePositions; readonly durationMs: number } {
  const received = new Map<string, MapParts>();
  for (const record of decodeRecords(capture)) {
    if (record.type === 'error') throw new Error(printable(record.message));
    if (record.type === 'map') {
      const map = received.get(record.script) ?? { url: record.url, parts: [] };
      received.set(record.script, map);
      map.parts.push(Buffer.from(record.base64, 'base64'));
    }
    if (record.type === 'end') {
      const maps = new Map(Array.from(received, ([script, parts]) => [script, parseMap(parts)]));
      const installPrefix = record.root === '/' ? '' : record.root;
      const positions = new PrintablePositions({ installPrefix, findSourceMap: (script) => maps.get(script) });
      return { positions, durationMs: record.durationMs };
    }
  }
  throw new Error('it ended or closed the connection during the capture');
}

function parseMap({ url, parts }: MapParts): SourceMap | undefined {
  try {
    // The decoder drops a byte order mark.
    return new SourceMap(new TextDecoder().decode(Buffer.concat(parts)), url);
  } catch {
    // The profile then shows the script itself.
    return undefined;
  }
}

/** Cleans frames after the mapping, which decodes the escapes of URLs. */
class PrintablePositions extends SourcePositions {
  override frameOf(callFrame: CallFrame): Frame {
    return printableFrame(super.frameOf(callFrame));
  }

  override frameAt(callFrame: CallFrame, line: number): Frame {
    return printableFrame(super.frameAt(callFrame, line));
  }
}

const printableFrame = ({ functionName, file, line }: Frame): Frame => ({
  functionName: printable(functionName),
  file: printable(file),
  line: Math.max(0, line),
});
