/**
 * Maps `items` in order, with at most `limit` calls at a time. After a failure it starts no more, waits for those that are
 * running, and rejects with the first error.
 */
export async function mapLimit<T, R>(
  items: Iterable<T>,
  limit: number,
  work: (item: T, index: number) => Promise<R>,
): Promise<R[]> {
  const all = [...items];
  const queue = all.entries();
  const results = Array.from<R>({ length: all.length });
  const errors: unknown[] = [];
  const runWorker = async (): Promise<void> => {
    for (const [index, item] of queue) {
      if (errors.length > 0) return;
      try {
        results[index] = await work(item, index);
      } catch (error) {
        errors.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(Math.max(limit, 1), all.length) }, runWorker));
  if (errors.length > 0) throw errors[0];
  return results;
}
