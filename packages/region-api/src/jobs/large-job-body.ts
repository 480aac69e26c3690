import { apiError, jsonBody } from '@steppe/http';
import { bodyText } from '@steppe/http/internal';
import { FairSemaphore } from '@steppe/runtime/internal';
import { setImmediate as nextTurn } from 'node:timers/promises';

/** Maximum number of values. A job with all defaults written out stays below it within the size limit of a body. */
const MAX_VALUES = 500_000;
/** Maximum number of keys in an object, because very large objects are many times slower to parse per key. */
const MAX_KEYS = 10_000;

/** Bodies up to this size are not throttled. */
const SMALL_BODY_BYTES = 4_096;
/** Shared by all agents of a process, like the event loop. */
const TURNS = new FairSemaphore([1]);

/** Admits one large body per turn of the event loop, so that heartbeats are answered between concurrent ones. */
export async function throttleLargeBody(body: Buffer): Promise<void> {
  if (body.length > SMALL_BODY_BYTES) await TURNS.run([], () => nextTurn());
}

/**
 * Parses a large body, unless it consists of so many tiny values that parsing alone would block the agent.
 * @throws BODY_EMPTY, BODY_INVALID, JOB_REQUEST_INVALID
 */
export function boundedJsonBody(body: Buffer): unknown {
  const excess = body.length > MAX_KEYS ? exceededLimit(bodyText(body)) : undefined;
  if (excess !== undefined) throw apiError('JOB_REQUEST_INVALID', `the job is too large: its JSON has ${excess}`);
  return jsonBody(body);
}

/** Names the first limit that the JSON exceeds. */
function exceededLimit(text: string): string | undefined {
  const keysOfOuter: number[] = [];
  let keys = 0;
  let commas = 0;
  let containers = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index += 1) {
    const character = text[index];
    if (character === '"') isInString = !isInString;
    else if (character === '\\') index += 1;
    else if (isInString) continue;
    else if (character === ',') commas += 1;
    else if (character === ':') keys += 1;
    else if (character === '}' || character === ']') keys = keysOfOuter.pop() ?? 0;
    else if (character === '{' || character === '[') {
      containers += 1;
      keysOfOuter.push(keys);
      keys = 0;
    }
    if (keys > MAX_KEYS) return `an object with more than ${MAX_KEYS} keys`;
    if (commas > MAX_VALUES || containers > MAX_VALUES) return `more than ${MAX_VALUES} values`;
  }
  return undefined;
}
