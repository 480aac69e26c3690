// A thread that posts the response time of each health request, in milliseconds. A failed request ends it.
import { setTimeout as pause } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';

const { url, intervalMs } = workerData as { readonly url: string; readonly intervalMs: number };

async function ask(): Promise<void> {
  const reply = await fetch(url);
  const text = await reply.text();
  if (!reply.ok) throw new Error(`the server is unhealthy: ${text}`);
}

// The first request loads the HTTP client.
await ask();
for (; ; await pause(intervalMs)) {
  const begunMs = performance.now();
  await ask();
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread's port has no origin
  parentPort?.postMessage(performance.now() - begunMs);
}
