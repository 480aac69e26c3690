/**
 * Calls `close` when the reader of a generator gives up. A `finally` block is not enough: it does not run before the first read, and
 * waits for a pending one.
 */
export function closing<T>(values: AsyncGenerator<T>, close: () => unknown): AsyncGenerator<T> {
  const end = values.return.bind(values);
  values.return = async (value) => {
    await close();
    return end(value);
  };
  return values;
}
