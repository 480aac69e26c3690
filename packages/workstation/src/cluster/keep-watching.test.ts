import { expect, test } from '@jest/globals';
import { UnexpectedResponse } from '@steppe/api';
import { keepWatching } from './keep-watching.js';

test.each([0, 429, 500, 403, 404])('a watch outlasts an outage, but no refusal: %i', async (status) => {
  const stop = new AbortController();
  const watch = (): never => {
    throw new UnexpectedResponse({ status, header: () => null }, '');
  };
  const watching = keepWatching(watch, String, { say: (line) => stop.abort(new Error(line)), signal: stop.signal });
  await expect(watching).rejects.toThrow([403, 404].includes(status) ? /^Unexpected/ : 'retrying');
});
