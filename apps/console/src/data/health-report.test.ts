import { expect, test } from '@jest/globals';
import { ApiClient } from '@steppe/api';
import { healthReportIn } from './health-report.js';

function failWith(status: number, body: object) {
  const response = async () => ({
    status,
    header: () => null,
    body: (async function* () {
      yield new TextEncoder().encode(JSON.stringify(body));
    })(),
  });
  return new ApiClient({ transport: { send: response, open: undefined as never } }).get('/v1/agent/health');
}

test.each([{ server: { ok: false, message: 'no leader' } }, { Healthy: false }])('%j is a report', async (body) => {
  await expect(failWith(500, body).catch(healthReportIn)).resolves.toEqual(body);
});

test("a proxy's JSON error stays an error", async () => {
  await expect(failWith(502, { message: 'Bad gateway' }).catch(healthReportIn)).rejects.toMatchObject({ status: 502 });
});
