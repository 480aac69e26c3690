import { ObjectSplitter } from '#decode-text';

/** Reads a stream of JSON objects. Skips empty ones, which are heartbeats. */
export async function* readJsonValues(body: AsyncIterable<Uint8Array>): AsyncGenerator {
  const splitter = new ObjectSplitter();
  for await (const chunk of body) {
    for (const text of splitter.push(chunk)) if (text !== '{}') yield JSON.parse(text) as unknown;
  }
  if (splitter.restLength > 0)
    throw new Error(`the stream ended with an incomplete value, or is not JSON: ${splitter.rest.trim()}`);
}
