import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createLifecycle } from '@steppe/runtime/di';
import { eventually, MockServer } from '@steppe/testing';
import express from 'express';
import { Container } from 'inversify';
import type { RequestListener } from 'node:http';
import { createProfiler } from './create-profiler.js';
import * as di from './di/index.js';
import type { Profiler, ProfilerOptions } from './index.js';
import { decodePprof } from './stack/pprof-decoder.js';

const serve = async (listener: RequestListener): Promise<string> => (await MockServer.start(listener)).url;

/** A running profiler, and the function that ends it. */
type Build = (options: ProfilerOptions) => Promise<[Profiler, () => Promise<void>]>;

const byFactory: Build = async (options) => {
  const built = createProfiler(options);
  return [built, () => built.close()];
};

const byContainer: Build = async (options) => {
  const container = new Container();
  container.load(di.profilingModule);
  container.bind(di.ProfilerOptions).toConstantValue(options);
  const lifecycle = createLifecycle(container);
  await lifecycle.start();
  return [container.get(di.Profiler), () => lifecycle.stop()];
};

let profiler: Profiler;
let stop: () => Promise<void>;

async function answer(url: string, init?: RequestInit): Promise<[number, string]> {
  const response = await fetch(url, init);
  return [response.status, await response.text()];
}

/** Starts a long capture, and resolves when the handler has begun it. */
async function startCapture(signal: AbortSignal | null = null) {
  let requests = 0;
  const handler = profiler.handler();
  const url = await serve((request, response) => {
    handler(request, response);
    requests += 1;
  });
  const result = answer(`${url}/profile?seconds=600`, { signal }).catch(() => undefined);
  await eventually(() => expect(requests).toBe(1));
  return { url, result };
}

describe.each([
  ['createProfiler', byFactory],
  ['profilingModule', byContainer],
])('%s', (_way, build) => {
  beforeEach(async () => {
    const own = { name: 'mutex', collect: async () => 'our own locks' };
    [profiler, stop] = await build({ historyMs: 60_000, stallThresholdMs: 60_000, profiles: [own] });
  });
  afterEach(() => stop());

  test('has all named profiles, of which the options can replace one', async () => {
    expect(profiler.names).toEqual(['allocs', 'block', 'goroutine', 'heap', 'mutex', 'threadcreate']);
    expect(await answer(`${await serve(profiler.handler())}/mutex`)).toEqual([200, 'our own locks']);
  });

  test('keeps a history', async () => {
    expect(decodePprof((await profiler.past(60_000)).bytes).durationMs).toBeGreaterThan(0);
  });

  test('lists a registered task', async () => {
    const task = profiler.tasks.register('send invoices');
    const [, text] = await answer(`${await serve(profiler.handler())}/goroutine?debug=2`);
    task.end();
    expect(text).toContain('send invoices');
  });

  test.each<[object, string]>([
    [{ historyMS: 1 }, 'unknown option historyMS; did you mean historyMs?'],
    [{ maxSeconds: 0 }, 'maxSeconds must be above 0, got 0'],
    [{ historyIntervalMs: Number.NaN }, 'historyIntervalMs must be above 0, got NaN'],
    [{ stallThresholdMs: -1 }, 'stallThresholdMs must be 0 or more, got -1'],
  ])('refuses the options %j', async (options, message) => {
    await expect(build(options)).rejects.toThrow(message);
  });

  test.each([
    ['profile?seconds=0.05', 'cpu'],
    ['heap?gc=1', 'inuse_space'],
    ['heap?seconds=0.05', 'inuse_space'],
  ])('node:http serves %s below any prefix', async (path, type) => {
    const response = await fetch(`${await serve(profiler.handler())}/any/prefix/${path}`);
    const { sampleTypes } = decodePprof(new Uint8Array(await response.arrayBuffer()));
    expect(sampleTypes.map((each) => each.type)).toContain(type);
  });

  test.each(['/ops/pprof', '/ops/pprof/', '/ops/pprof?a=b/c'])('the links at %s in Express work', async (path) => {
    const url = `${await serve(express().use('/ops/pprof', profiler.handler()))}${path}`;
    const [, page] = await answer(url);
    const response = await fetch(new URL(/href="([^"]*heap\?format=html)"/.exec(page)?.[1] ?? 'missing', url));
    expect([response.status, response.headers.get('content-type')]).toEqual([200, 'text/html; charset=utf-8']);
  });

  test.each([
    ['profile?seconds=soon', 400, 'invalid seconds "soon": it must be a number above 0 and at most 600'],
    ['profile?seconds=0', 400, 'invalid seconds "0"'],
    ['profile?seconds=601', 400, 'invalid seconds "601"'],
    ['profile?format=svg', 400, 'invalid format "svg": it must be one of pprof,'],
    ['heap?format=cpuprofile', 400, 'available only for new CPU profiles'],
    ['heap?debug=yes', 400, 'invalid debug "yes"'],
    ['heap?debug=1&seconds=1', 400, 'cannot be combined'],
    ['trace?format=html', 400, 'only one format'],
    ['cmdline', 404, 'it must be one of profile, trace, allocs, block, goroutine, heap'],
    ['%zz', 404, 'unknown profile'],
  ])('%s gets %d', async (path, status, text) => {
    expect(await answer(`${await serve(profiler.handler())}/${path}`)).toEqual([status, expect.stringContaining(text)]);
  });

  test('only GET is allowed', async () => {
    expect(await answer(await serve(profiler.handler()), { method: 'POST' })).toEqual([405, 'only GET is allowed\n']);
  });

  test.each<[string, () => unknown, number]>([
    ['resolves to true', async () => true, 200],
    ['resolves to false', async () => false, 403],
    ['returns another truthy value', () => 'yes', 403],
    ['rejects', () => Promise.reject(new Error('private')), 500],
  ])('if authorize %s', async (_, authorize, status) => {
    const url = await serve(profiler.handler({ authorize: authorize as () => boolean }));
    expect(await answer(url)).toEqual([status, expect.not.stringContaining('private')]);
  });

  test('a second capture is refused until the first client leaves', async () => {
    const leave = new AbortController();
    const { url } = await startCapture(leave.signal);
    expect(await answer(`${url}/profile?seconds=0.05`)).toEqual([409, 'cpu profiling already in use\n']);
    leave.abort();
    await eventually(async () => expect((await answer(`${url}/profile?seconds=0.05`))[0]).toBe(200));
  });

  test('close ends a running capture and refuses later ones', async () => {
    const { url, result } = await startCapture();
    await stop();
    const closed = [503, 'profiling is not available: the profiler is closed\n'];
    expect([await result, await answer(`${url}/heap`)]).toEqual([closed, closed]);
    await expect(profiler.past(1_000)).rejects.toMatchObject({ code: 'PROFILING_UNAVAILABLE' });
  });
});
