import { programFile } from '@steppe/runtime';
import { heapLimitBytes, LiveHeap } from '@steppe/runtime/internal';
import { Worker, type ResourceLimits } from 'node:worker_threads';

/** The caller's side of a thread. */
export interface ThreadPort<To, From> {
  post(message: To): void;
  onMessage(listener: (message: From) => void): void;
  /** Calls back when the thread has ended for any reason. */
  onExit(listener: (reason: string) => void): void;
  end(): Promise<void>;
}

/** Starts a program of this package in a worker thread. @throws an `Error` if a bundled app lacks it */
export function spawnThread<To, From>(
  name: 'scheduler' | 'parser',
  resourceLimits: ResourceLimits = { maxOldGenerationSizeMb: Math.floor(heapLimitBytes() / 2 ** 20) },
): ThreadPort<To, From> {
  const file = programFile({ packageName: '@steppe/region', name: `${name}-thread`, from: import.meta.url });
  const heap = new LiveHeap();
  const worker = new Worker(file, { name, resourceLimits, workerData: heap.buffer });
  LiveHeap.ofThreads.add(heap);
  worker.on('exit', () => LiveHeap.ofThreads.delete(heap));
  let failure = '';
  // The `exit` event follows and reports the error.
  worker.on('error', (error) => {
    failure = error.message;
  });
  return {
    post: (message) => worker.postMessage(message),
    onMessage: (listener) => void worker.on('message', listener),
    onExit: (listener) => void worker.on('exit', (code) => listener(failure === '' ? `exit code ${code}` : failure)),
    end: async () => {
      await worker.terminate();
    },
  };
}
