import { afterEach, expect, test } from '@jest/globals';
import { LOCAL_TIMING } from '@steppe/gossip';
import { PoolMember } from '@steppe/gossip/di';
import { decodePprof } from '@steppe/profiling';
import type { Lifecycle } from '@steppe/runtime';
import { createLifecycle } from '@steppe/runtime/di';
import type { Container } from 'inversify';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createContainer } from './container.js';
import { HttpServer } from './http.js';
import { PoliciesOf } from './permissions.js';
import { Reviews } from './reviews.js';

const jobFile = (count: number) =>
  `job "web" {\n group "app" {\n count = ${count}\n task "t" {\n driver = "exec"\n config { command = "a" }\n}\n}\n}`;

const running: Lifecycle[] = [];
afterEach(() => Promise.all(running.splice(0).map((lifecycle) => lifecycle.stop())));

async function start(name: string, join: string[] = [], change?: (container: Container) => void) {
  const tokens = { admin: 'admin', guest: 'guest' };
  const gossip = { name, join, timing: LOCAL_TIMING };
  const container = createContainer({ port: 0, tokens, gossip, log: { output: false } });
  change?.(container);
  const lifecycle = createLifecycle(container);
  running.push(lifecycle);
  await lifecycle.start();
  const server = container.get(HttpServer);
  const { port } = server.address() as AddressInfo;
  const call = (token: string, path: string, body?: string) =>
    fetch(`http://127.0.0.1:${port}${path}`, {
      headers: { Authorization: `Bearer ${token}`, Connection: 'close' },
      ...(body !== undefined && { method: 'POST', body }),
    });
  return { container, lifecycle, server, member: container.get(PoolMember), call };
}

test('one member reviews a job, and the other learns the verdict', async () => {
  const alder = await start('alder');
  const birch = await start('birch', [alder.member.address]);
  const heard = new Promise((resolve) => birch.member.on('reviewed', resolve));

  const review = await alder.call('admin', '/teams/shop/reviews', jobFile(21));
  expect(await review.json()).toEqual({ errors: [expect.stringMatching(/^line \d.*21/)] });
  await heard;
  const verdict = await birch.call('guest', '/teams/shop/verdict');
  expect(await verdict.json()).toEqual({ team: 'shop', isValid: false, reviewer: 'alder' });

  const left = new Promise((resolve) => alder.member.onMemberChange(resolve));
  await birch.lifecycle.stop();
  await left;
  expect(await (await alder.call('admin', '/members')).json()).toContainEqual({ name: 'birch', status: 'left' });
});

test('each route needs its permission', async () => {
  const { call } = await start('alder');
  const statuses = (path: string, body?: string) =>
    Promise.all(['stranger', 'guest', 'admin'].map(async (token) => (await call(token, path, body)).status));
  expect(await statuses('/teams/shop/verdict')).toEqual([401, 404, 404]);
  expect(await statuses('/teams/security/verdict')).toEqual([401, 403, 404]);
  expect(await statuses('/teams/shop/reviews', jobFile(1))).toEqual([401, 403, 200]);
  expect(await statuses('/members')).toEqual([401, 403, 200]);
  expect(await statuses('/admin/logs?follow=false')).toEqual([403, 403, 200]);
  expect(await statuses('/admin/pprof/goroutine')).toEqual([403, 403, 200]);
});

test('another login replaces one binding', async () => {
  const operator = [{ name: 'operator', rules: 'service "alder" { capabilities = ["inspect"] }' }];
  const { call } = await start('alder', [], (container) =>
    container.rebind(PoliciesOf).toConstantValue(() => operator),
  );
  const profile = await call('anybody', '/admin/pprof/goroutine');
  expect(decodePprof(Buffer.from(await profile.arrayBuffer())).samples).not.toEqual([]);
  expect((await call('admin', '/teams/shop/reviews', jobFile(1))).status).toBe(403);
});

test('a shutdown finishes the accepted review, and then ends the live log', async () => {
  const { container, lifecycle, server, call } = await start('alder');
  const log = await call('admin', '/admin/logs');
  const reviews = container.get(Reviews);
  reviews.pause();
  const review = call('admin', '/teams/shop/reviews', jobFile(1));
  while (reviews.status().queued === 0) await new Promise(setImmediate);

  const stopped = Promise.all([lifecycle.stop(), once(server, 'close')]);
  await expect(call('admin', '/members')).rejects.toThrow('fetch failed');
  reviews.resume();
  expect(await (await review).json()).toEqual({ errors: [] });
  expect(await log.text()).toContain('reviews.work: job reviewed: team=shop errors=0');
  await stopped;
});
