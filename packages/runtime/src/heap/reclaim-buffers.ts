type Collect = (options: { readonly type: 'minor' }) => unknown;

const INTERVAL_BYTES = 8 * 1_024 * 1_024;

let collect: Collect | undefined;
/** Shared by all streams, because two collections in a row would promote the buffers in flight to the old generation. */
let pendingBytes = 0;

/**
 * Call this for each chunk of a long stream. Node.js allocates a buffer for every read, outside the heap, and V8 lets tens of
 * megabytes of dead ones pile up. A collection of the young generation frees them.
 */
export function reclaimBuffers(chunkBytes: number): void {
  pendingBytes += chunkBytes;
  if (pendingBytes < INTERVAL_BYTES) return;
  pendingBytes = 0;
  collect ??= globalThis.gc ?? exposeCollector();
  collect({ type: 'minor' });
}

/** The flag affects only contexts that are created while it is set. */
function exposeCollector(): Collect {
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--expose-gc');
  try {
    return process.getBuiltinModule('node:vm').runInNewContext('gc') as Collect;
  } finally {
    setFlagsFromString('--no-expose-gc');
  }
}
