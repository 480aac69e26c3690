import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { eventually, MockServer, RecordingLogger } from '@steppe/testing';
import express from 'express';
import type { RequestListener } from 'node:http';
import { createProfiler, type StandaloneProfiler } from './create-profiler.js';
import { decodePprof } from './stack/pprof-decoder.js';

const serve = async (listener: RequestListener): Promise<string> => (await MockServer.start(listener)).url;

let profiler: StandaloneProfiler;
beforeEach(() => {
  profiler = createProfiler({ logger: new RecordingLogger() });
});
afterEach(async () => {
  await profiler.close();
});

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
  ['cmdline', 404, 'it must be one of profile, trace, allocs, heap'],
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
  await profiler.close();
  const closed = [503, 'profiling is not available: the profiler is closed\n'];
  expect([await result, await answer(`${url}/heap`)]).toEqual([closed, closed]);
});
