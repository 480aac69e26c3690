/** Concurrent requests; well below Nomad's default limit of 100 connections per client. */
const WINDOW = 16;

/** Maps items concurrently, and yields the results in their order. */
export async function* readAhead<T, R>(
  items: AsyncIterable<T>,
  read: (item: T) => Promise<R>,
): AsyncGenerator<R, undefined> {
  const pending: Promise<R>[] = [];
  for await (const item of items) {
    const result = read(item);
    // A failure is thrown when its turn comes.
    result.catch(() => undefined);
    pending.push(result);
    if (pending.length >= WINDOW) yield* pending.splice(0, 1);
  }
  yield* pending;
}
