import { afterEach, expect, jest, test } from '@jest/globals';
import { ConnectionFailed, UnexpectedResponse } from '@steppe/api';
import { sendUploads } from './send-uploads.js';

const response = (status: number, code = '') => new UnexpectedResponse({ status, header: () => code }, '');
const MISSING = response(404, 'UPLOAD_NOT_FOUND');
afterEach(() => void jest.useRealTimers());

test.each([
  ...[500, 502, 503, 504].map((status) => [6, `${status}`, MISSING, response(status)] as const),
  [6, 'lost', MISSING, new ConnectionFailed('lost')],
  [1, '403', MISSING, response(403)],
  [1, 'If the files changed', MISSING, response(400)],
  [1, 'unreachable', new ConnectionFailed('unreachable'), MISSING],
])('an upload ends after %i attempts with "%s"', async (attempts, text, ofRenewal, ofUpload) => {
  jest.useFakeTimers();
  const client = { put: jest.fn(() => Promise.reject(ofRenewal)), upload: () => Promise.reject(ofUpload) };
  const sent = sendUploads({ client, report: () => undefined } as never, [{ name: 'a', size: 1 } as never]);
  await Promise.all([expect(sent).rejects.toThrow(text), jest.advanceTimersByTimeAsync(60_000)]);
  expect(client.put).toHaveBeenCalledTimes(attempts);
});
