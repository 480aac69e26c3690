import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { decodePprof } from '@steppe/profiling';
import { flameGraphPage } from '@steppe/profiling/internal';
import { createTempDirectory } from '@steppe/testing';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { whileAsked } from '../kit/request-load.js';
import { chromiumPage } from './chromium-page.js';
import { CHROMIUM, describeWith, GO_WITH_PPROF } from './describe-with-program.js';

const run = promisify(execFile);
const directory = createTempDirectory();
let agent: BuiltAgent;
beforeAll(async () => {
  agent = await startBuiltAgent('-node=alder');
});
afterAll(() => agent.stop());

async function saved(path: string, extension = ''): Promise<string> {
  const response = await fetch(agent.url + path);
  expect(response.status).toBe(200);
  const file = join(directory, `${path.replace(/\W/g, '_')}${extension}`);
  writeFileSync(file, Buffer.from(await response.arrayBuffer()));
  return file;
}

describeWith(GO_WITH_PPROF, 'needs STEPPE_TEST_GO=1 and Go')('go tool pprof', () => {
  const pprof = async (...args: readonly string[]): Promise<string> =>
    (await run(GO_WITH_PPROF ?? '', ['tool', 'pprof', ...args], { env: { ...process.env, PPROF_TMPDIR: directory } }))
      .stdout;

  // Newer versions of Go build the tool on first use.
  beforeAll(() => pprof('-h').catch(() => undefined));

  test('reads a CPU profile of a busy agent with functions and lines of its TypeScript sources', async () => {
    const file = await whileAsked(agent, () => saved('/v1/agent/pprof/profile?seconds=1'));
    const [top, raw] = await Promise.all([pprof('-top', '-cum', '-nodecount=500', file), pprof('-raw', file)]);
    expect(top).toMatch(/^File: steppe$/m);
    expect(top).toMatch(/^Type: cpu$/m);
    expect(top).toMatch(/^Duration: [\d.]+s, Total samples = /m);
    expect(raw).toMatch(/^samples\/count cpu\/nanoseconds\n/m);
    expect(raw).toMatch(/^Period: 10000000$/m);
    expect(raw).toMatch(/thread:\[main\]/);
    expect(raw).toMatch(/ packages\/http\/src\/\S+\.ts:\d+/);
    expect(raw).not.toContain('dist/bundle');
    // Both decoders must return the same total.
    const ours = decodePprof(readFileSync(file)).samples.reduce((sum, { values }) => sum + (values[1] ?? 0), 0);
    const theirs = /Total samples = ([\d.]+)(ms|s)/.exec(top);
    expect(Number(theirs?.[1]) * (theirs?.[2] === 's' ? 1e9 : 1e6)).toBeCloseTo(ours, -7);
  });

  test('reads every profile with its sample types and the default one', async () => {
    const four = 'alloc_objects/count alloc_space/bytes inuse_objects/count inuse_space/bytes';
    const contentions = 'contentions/count delay/nanoseconds';
    const expected = {
      heap: ['inuse_space', four],
      allocs: ['alloc_space', four.replace('alloc_space/bytes', 'alloc_space/bytes[dflt]')],
      goroutine: ['goroutine', 'goroutine/count'],
      threadcreate: ['threadcreate', 'threadcreate/count'],
      block: ['delay', contentions],
      mutex: ['delay', contentions],
    };
    const read = Object.keys(expected).map(async (name) => {
      const file = await saved(`/v1/agent/pprof/${name}`);
      const [top, raw] = [await pprof('-top', file), await pprof('-raw', file)];
      return [name, [/^Type: (.*)$/m.exec(top)?.[1], /^Samples:\n(.*)$/m.exec(raw)?.[1]]];
    });
    expect(Object.fromEntries(await Promise.all(read))).toEqual(expected);
  });

  test('reads the text format of goroutine', async () => {
    const file = await saved('/v1/agent/pprof/goroutine?debug=1');
    expect(await pprof('-top', file)).toMatch(/^Type: goroutine$/m);
  });

  test('fetches a profile itself', async () => {
    const text = await pprof('-top', `${agent.url}/v1/agent/pprof/heap`);
    expect(text).toMatch(/^Type: inuse_space$/m);
  });
});

describeWith(CHROMIUM, 'chromium is not installed')('the flame graph page in Chromium', () => {
  /** Returns the page after its script has run. */
  const shown = (file: string, view: string): Promise<string> =>
    chromiumPage(`file://${file}#${view}`, createTempDirectory(directory), ['--virtual-time-budget=2000']);
  const PROFILE = {
    sampleTypes: [{ type: 'cpu', unit: 'nanoseconds' }],
    periodType: { type: 'cpu', unit: 'nanoseconds' },
    period: 1,
    timeMs: 0,
    durationMs: 1_000,
    comments: [],
    samples: [
      { stack: [frame('hot'), frame('serve')], values: [750_000_000] },
      { stack: [frame('cold'), frame('serve')], values: [250_000_000] },
    ],
  };
  function frame(functionName: string) {
    return { functionName, file: 'src/a.ts', line: 7 };
  }

  test('draws the profile, shows the share of a function that is searched for, and supports zooming in and back', async () => {
    const file = join(directory, 'flame.html');
    writeFileSync(file, flameGraphPage(PROFILE, 'profile'));
    const [all, zoomed] = await Promise.all([shown(file, 'search=hot'), shown(file, 'zoom=0.1')]);
    expect(all).toContain('Matched: 75.00%');
    expect(all).toMatch(/class="match"[^>]*>hot</);
    for (const name of ['all', 'serve', 'cold']) expect(all).toMatch(new RegExp(`role="treeitem"[^>]*>${name}<`));
    expect(all.match(/class="match"/g)).toHaveLength(1);
    expect(zoomed).not.toMatch(/role="treeitem"[^>]*>hot</);
    expect(zoomed).toMatch(/class=" outer"[^>]*>serve</);
    expect(zoomed).toMatch(/<output id="details">cold src\/a\.ts:7 \(25\.00%, 0\.250 s\)</);
  });

  test('opens a profile taken by an agent', async () => {
    const dom = await shown(await saved('/v1/agent/pprof/goroutine?format=html', '.html'), 'search=libuv');
    expect(dom).toMatch(/Matched: [1-9]\d*\.\d\d%/);
  });
});
