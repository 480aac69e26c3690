import { afterEach, expect, test } from '@jest/globals';
import { eventually, MockServer, SimClock } from '@steppe/testing';
import type { ServerResponse } from 'node:http';
import type { OfferedService } from '../registration/offered-service.js';
import { exampleAllocation } from '../testing/example-allocation.js';
import { CheckHealth } from './check-health.js';
import { CheckLimiter } from './check-limiter.js';
import { failingCheck } from './failing-check.js';
import { ScheduledCheck } from './scheduled-check.js';

const jobFile = (meta: string): string => `job "shop" {
  meta { ${meta} }
  group "web" {
    service {
      provider = "nomad"
      check {
        type     = "http"
        path     = "/"
        interval = "2s"
        timeout  = "2s"
      }
    }
    task "app" { driver = "raw_exec" }
  }
}`;

let check: ScheduledCheck;
afterEach(() => check.stop());

/** A check that has passed once. The test answers each of its requests, or lets it time out. */
async function passing(meta = 'steppe_deploy = "true"') {
  const clock = new SimClock();
  const requests: ServerResponse[] = [];
  const { port } = await MockServer.start((_, response) => void requests.push(response));
  const allocation = exampleAllocation('a', jobFile(meta), {});
  const [service] = allocation.current().group.services;
  const source = service!.checks[0]!;
  const offered = { id: 'web', service, address: '127.0.0.1', port } as OfferedService;
  let results = 0;
  const deps = { allocation, clock, limiter: new CheckLimiter(clock), health: new CheckHealth(allocation) };
  check = new ScheduledCheck({ offered, check: source, source }, { ...deps, onResult: () => (results += 1) });
  check.start();
  const nextRequest = async (): Promise<ServerResponse> => {
    await clock.advance(results === 0 ? 1_000 : 2_000);
    await eventually(() => expect(requests).toHaveLength(1));
    return requests.pop()!;
  };
  const untilResult = async (cause: () => unknown): Promise<void> => {
    const before = results;
    await cause();
    await eventually(() => expect(results).toBeGreaterThan(before));
  };
  const answer = (response: ServerResponse, status: number) => untilResult(() => response.writeHead(status).end());
  const timeOut = async (): Promise<ServerResponse> => {
    const response = await nextRequest();
    await untilResult(() => clock.advance(2_000));
    return response;
  };
  await answer(await nextRequest(), 200);
  return { answer, nextRequest, timeOut };
}

test('one timeout changes nothing for the instance of an app, and further ones only warn', async () => {
  const { answer, nextRequest, timeOut } = await passing();
  const first = await timeOut();
  expect([check.health, check.result.status]).toEqual(['passing', 'failure']);
  await timeOut();
  expect([check.health, failingCheck(check).result]).toEqual(['warning', 'timed out']);
  await answer(first, 200);
  expect([check.health, failingCheck(check).result]).toEqual(['warning', 'it succeeds only after its timeout']);
  await answer(await nextRequest(), 200);
  expect([check.health, check.slowness]).toEqual(['passing', 'none']);
});

test('a failure takes it out, also one that comes late, and only a pass brings it back', async () => {
  const { answer, nextRequest, timeOut } = await passing();
  await answer(await timeOut(), 503);
  expect([check.health, failingCheck(check).result]).toEqual(['critical', 'HTTP 503']);
  const next = await timeOut();
  expect([check.health, failingCheck(check).result]).toEqual(['critical', 'timed out']);
  await answer(next, 200);
  expect(check.health).toBe('warning');
  await answer(await nextRequest(), 500);
  expect(check.health).toBe('critical');
});

test('a check that does not answer for a minute hangs', async () => {
  const { timeOut } = await passing();
  for (let n = 0; n < 15; n += 1) await timeOut();
  expect(check.slowness).toBe('repeated');
  await timeOut();
  await eventually(() => expect([check.health, check.slowness]).toEqual(['warning', 'hangs']));
});

test('the first timeout takes the instance of a plain job out', async () => {
  await (await passing('')).timeOut();
  expect(check.health).toBe('critical');
});
