import { afterEach, expect, test } from '@jest/globals';
import { eventually, MockServer, SimClock } from '@steppe/testing';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { servicesOfGroup } from '../registration/offered-service.js';
import { exampleAllocation } from '../testing/example-allocation.js';
import { CheckHealth } from './check-health.js';
import { CheckLimiter } from './check-limiter.js';
import { failingCheck } from './failing-check.js';
import { ScheduledCheck } from './scheduled-check.js';

const jobFile = (meta: string, more: string): string => `job "shop" {
  meta { ${meta} }
  group "web" {
    service {
      provider = "nomad"
      port     = "http"
      check {
        type     = "http"
        path     = "/"
        interval = "2s"
        timeout  = "2s"
      }
      ${more}
    }
    task "app" { driver = "raw_exec" }
  }
}`;

let check: ScheduledCheck;
afterEach(() => check.stop());

/** A check that has passed once. The test answers each of its requests, or lets it time out. */
async function passing(meta = 'steppe_deploy = "true"', more = '') {
  const clock = new SimClock();
  const requests: ServerResponse[] = [];
  const others: ServerResponse[] = [];
  const { port } = await MockServer.start(({ url }, response) => void (url === '/' ? requests : others).push(response));
  const allocation = exampleAllocation('a', jobFile(meta, more), { http: port });
  const source = allocation.current().group.services[0]!.checks[0]!;
  const ports = [{ label: 'http', value: port, to: 0, hostIp: '127.0.0.1' }];
  const places = { ports, hostAddress: '', groupAddress: '', driverNetwork: undefined };
  const offered = { ...servicesOfGroup(allocation)[0]!, places };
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
  return { answer, nextRequest, timeOut, others };
}

test('one timeout changes nothing for the instance of an app, and further ones only warn', async () => {
  const { answer, nextRequest, timeOut } = await passing();
  const first = await timeOut();
  expect([check.health, check.result.status]).toEqual(['passing', 'failure']);
  await timeOut();
  expect([check.health, failingCheck(check).result]).toEqual(['warning', 'it is slower than checkTimeout']);
  await answer(first, 200);
  expect(check.health).toBe('warning');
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

test.each([
  ['answers other requests stays in service', 'warning'],
  ['answers nothing leaves it', 'critical'],
])('an instance whose check hangs, and that %s', async (_, health) => {
  const { timeOut, others } = await passing();
  for (let n = 0; n < 15; n += 1) await timeOut();
  expect(check.slowness).toBe('repeated');
  await timeOut();
  await eventually(() => expect([check.health, check.slowness, others.length]).toEqual(['warning', 'hangs', 1]));
  // The probe closes its connection when it has the answer.
  if (health === 'warning') await once(others[0]!.writeHead(404).end().req.socket, 'close');
  for (let n = 0; n < 8; n += 1) await timeOut();
  expect(check.health).toBe(health);
});

test('the first timeout takes the instance of a plain job out', async () => {
  await (await passing('')).timeOut();
  expect(check.health).toBe('critical');
});

test('a job that poses as an app cannot keep a probe open for each of its checks', async () => {
  await (await passing(undefined, 'check { type = "tcp" }')).timeOut();
  expect([check.health, check.slowness]).toEqual(['critical', 'none']);
});
