import type { BuiltAgent } from './built-agent.js';

/** Keeps an agent busy with requests during a capture. */
export async function whileAsked<T>({ url }: BuiltAgent, capture: () => Promise<T>): Promise<T> {
  const over = new AbortController();
  const askers = Array.from({ length: 4 }, async () => {
    while (!over.signal.aborted) await (await fetch(`${url}/v1/agent/self`)).text();
  });
  try {
    return await capture();
  } finally {
    over.abort();
    await Promise.all(askers);
  }
}
