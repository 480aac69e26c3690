import { expect, test } from '@jest/globals';
import { ownLoopbackHost, Program } from '@steppe/testing';
import { fileURLToPath } from 'node:url';
import { getJson } from '../kit/requests.js';

test('the agent logs unhandled errors and keeps running', async () => {
  const host = ownLoopbackHost();
  const program = new Program(fileURLToPath(new URL('../../dist/e2e/failing-agent.js', import.meta.url)), [
    '-dev',
    `-bind=${host}`,
  ]);
  await program.waitFor('==> Steppe agent started!');
  const url = `http://${host}:4646`;
  const places = await getJson<readonly string[]>(`${url}/v1/test/fail`);
  expect(places.length).toBeGreaterThan(5);
  for (const place of places) {
    // An error in the route itself gives 500.
    expect([200, 500]).toContain((await fetch(`${url}/v1/test/fail?in=${encodeURIComponent(place)}`)).status);
    await program.waitFor(`failed in ${place}`);
  }
  expect(program.output).toContain('uncaught error, agent continues');
  expect((await fetch(`${url}/v1/agent/health`)).status).toBe(200);
  program.kill('SIGINT');
  expect(await program.exit).toBe(1);
});
