import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { connect } from 'node:net';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { fuzzRequests } from './api-requests.js';

const REQUESTS = 3_000;
const SEED = Number(process.env['FUZZ_SEED'] ?? 20_260_302);

let agent: TestAgent;
let port: number;
beforeAll(async () => {
  agent = await startDevAgent({ settings: { logLevel: 'ERROR' } });
  port = agent.agent.httpAddresses[0]?.port ?? 0;
});
afterAll(() => agent.stop());

describe(`hostile requests (FUZZ_SEED=${SEED})`, () => {
  test(`${REQUESTS} requests cause no unexpected server error, crash or hang`, async () => {
    const { statuses, objections } = await fuzzRequests(
      { port, routes: agent.agent.routes },
      { requests: REQUESTS, seed: SEED },
    );
    expect(objections).toEqual([]);
    // The requests must reach responses of all kinds.
    for (const status of [200, 307, 400, 404, 405, 500]) expect(statuses.get(status)).toBeGreaterThan(0);
    expect((await agent.request('/v1/agent/health')).status).toBe(200);
  });

  test('data that is not HTTP', async () => {
    const random = new SeededRandom(SEED);
    for (let i = 0; i < 300; i += 1) {
      const bytes = Buffer.from(
        Array.from({ length: Math.floor(random.next() * 300) }, () => Math.floor(random.next() * 256)),
      );
      const start =
        ['', 'GET ', 'GET / HTTP/1.1\r\n', 'GET /v1/agent/self HTTP/1.1\r\nHost: x\r\n'][
          Math.floor(random.next() * 4)
        ] ?? '';
      await new Promise<void>((resolve) => {
        const socket = connect(port, '127.0.0.1', () => socket.end(Buffer.concat([Buffer.from(start), bytes])));
        socket.on('error', () => undefined).once('close', () => resolve());
        socket.resume();
      });
    }
    expect((await agent.request('/v1/agent/health')).status).toBe(200);
  });
});
