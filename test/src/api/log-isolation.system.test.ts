import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import type { LogHub as LogHubType } from '@steppe/log-stream';
import { DefaultLogHub } from '@steppe/log-stream/di';
import { ContainerModule } from 'inversify';
import { writeFileSync } from 'node:fs';
import { get as httpGet, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { SPEC_TOKENS, startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { startTwoRegions, type TwoRegions } from './forwarding-cluster.js';
import { openStream, type OpenStream } from './open-stream.js';

/** Disables the ring, so that records a reader misses are lost instead of read from it. */
const NO_RING = { logRing: { enabled: false } };

async function startAgent(options: Parameters<typeof startDevAgent>[0]) {
  const box: { hub?: LogHubType } = {};
  const spy = new ContainerModule(({ onActivation }) => {
    onActivation(DefaultLogHub, (_, instance) => (box.hub = instance));
  });
  const agent = await startDevAgent({ ...options, modules: [spy] });
  return { agent, hub: box.hub as LogHubType };
}

/** A reader that can stop reading from its socket, so that the buffers of the system fill up. */
class StallingReader {
  readonly #response: IncomingMessage;
  /** The end of the previous data, so that text split between two chunks is counted exactly once. */
  #rest = '';
  /** Number of received lines from {@link burst}. */
  lines = 0;
  /** Number of lines reported as dropped. */
  lost = 0;
  bytes = 0;
  gaps = 0;

  private constructor(response: IncomingMessage) {
    this.#response = response;
    response.on('data', (chunk: Buffer) => this.#take(chunk));
    response.on('error', () => undefined);
  }

  /** Resolves when the headers have arrived. */
  static open({ url }: TestAgent, path: string, headers: Record<string, string> = {}): Promise<StallingReader> {
    return new Promise((resolve, reject) => {
      httpGet(url + path, { headers, agent: false }, (response) => resolve(new StallingReader(response))).on(
        'error',
        reject,
      );
    });
  }

  #take(chunk: Buffer): void {
    this.bytes += chunk.length;
    const text = this.#rest + chunk.toString('latin1');
    const end = text.lastIndexOf('\n') + 1;
    // Frames have no line ends, and nothing counts their lines.
    this.#rest = text.slice(end).slice(-20_000);
    for (const line of text.slice(0, end).split('\n')) {
      if (line.includes('burst: line')) this.lines += 1;
      if (line === 'event: gap') this.gaps += 1;
      this.lost += Number(/dropped (\d+) logs/.exec(line)?.[1] ?? 0);
    }
  }

  stall(): void {
    this.#response.pause();
  }

  resume(): void {
    this.#response.resume();
  }

  leave(how: 'fin' | 'reset'): void {
    if (how === 'fin') this.#response.socket.end();
    else this.#response.socket.resetAndDestroy();
  }
}

const streams: OpenStream[] = [];
afterEach(() => {
  for (const stream of streams.splice(0)) stream.leave();
});

describe('limits on the number of streams', () => {
  const directory = createTempDirectory();
  let agent: TestAgent;
  let hub: LogHubType;
  beforeAll(async () => {
    // Simulates a journal that never ends.
    writeFileSync(join(directory, 'journalctl'), '#!/bin/sh\necho begun\nexec sleep 1000\n', { mode: 0o755 });
    ({ agent, hub } = await startAgent({
      tokens: SPEC_TOKENS,
      settings: { logStream: { maxPerToken: 3, maxTotal: 5 }, ...NO_RING },
    }));
  });

  const open = async (token: string, search = ''): Promise<number> => {
    const stream = await openStream(agent, `/v1/agent/monitor?${search}`, { token });
    streams.push(stream);
    return stream.response.status;
  };

  test('apply per token and in total, and a disconnected reader frees its place', async () => {
    for (let i = 0; i < 3; i += 1) expect(await open('agent-read', i === 1 ? 'logger=x' : '')).toBe(200);
    expect(await agent.request('/v1/agent/monitor', { token: 'agent-read' })).toMatchObject({
      status: 429,
      text: 'this token has reached its limit of 3 open log streams',
    });
    expect((await agent.request('/v1/agent/monitor/export?on_disk=true', { token: 'agent-read' })).status).toBe(429);
    for (let i = 0; i < 2; i += 1) expect(await open('agent-write')).toBe(200);
    expect(await agent.request('/v1/agent/monitor', { token: 'root' })).toMatchObject({
      status: 429,
      text: 'the agent has reached its limit of 5 open log streams',
    });
    expect(hub.subscribers).toBe(5);
    for (const stream of streams.splice(0)) stream.leave();
    await eventually(async () => expect(hub.subscribers).toBe(0));
    expect(await open('agent-read')).toBe(200);
  });

  test('do not count rejected requests and streams that have ended', async () => {
    for (let i = 0; i < 8; i += 1) {
      expect((await agent.request('/v1/agent/monitor/export?on_disk=true', { token: 'root' })).status).toBe(400);
      expect((await agent.request('/v1/agent/monitor?tail=1', { token: 'root' })).status).toBe(400);
    }
    expect(await open('root')).toBe(200);
  });

  test('stopping the agent ends the streams and removes a temporary log level', async () => {
    const body = JSON.stringify({ Logger: 'far', Level: 'debug', TTL: '1h' });
    expect((await agent.request('/v1/agent/log-level', { method: 'PUT', body, token: 'agent-write' })).status).toBe(
      200,
    );
    expect(await open('root')).toBe(200);
    expect([hub.loggerLevels.length, hub.subscribers > 0]).toEqual([1, true]);
    await agent.stop();
    expect([hub.loggerLevels, hub.subscribers]).toEqual([[], 0]);
  });
});

describe('a stalled reader', () => {
  let agent: TestAgent;
  let hub: LogHubType;
  beforeAll(async () => {
    ({ agent, hub } = await startAgent({ settings: { logLevel: 'OFF', ...NO_RING } }));
  });
  afterAll(() => agent.stop());

  const burst = (lines: number, bytes: number): void => {
    const log = hub.logger('burst');
    for (let i = 0; i < lines; i += 1) log.warn('line', { i, filler: 'x'.repeat(bytes) });
  };

  test.each([
    ['fin', ''],
    ['reset', ''],
    ['reset', 'logger=burst'],
  ] as const)('is removed after it disconnects (%s) during heavy logging: monitor?%s', async (how, search) => {
    const reader = await StallingReader.open(agent, `/v1/agent/monitor?${search}`);
    reader.stall();
    burst(2_000, 8_000);
    expect(hub.subscribers).toBe(1);
    reader.leave(how);
    if (how === 'fin') reader.resume();
    await eventually(async () => expect(hub.subscribers).toBe(0));
  });

  test('does not affect other readers', async () => {
    const stalled = await StallingReader.open(agent, '/v1/agent/monitor?logger=burst&plain=true');
    stalled.stall();
    const healthy = await StallingReader.open(agent, '/v1/agent/monitor?plain=true');
    const events = await StallingReader.open(agent, '/v1/agent/monitor?logger=burst', { Accept: 'text/event-stream' });
    for (let round = 1; round <= 5; round += 1) {
      burst(400, 8_000);
      // Healthy readers keep up.
      await eventually(async () => expect([healthy.lines, events.lines]).toEqual([round * 400, round * 400]));
    }
    expect([healthy.lost, events.gaps]).toEqual([0, 0]);
    stalled.resume();
    await eventually(async () => expect(stalled.lines + stalled.lost).toBe(2_000));
    expect(stalled.lost).toBeGreaterThan(0);
    for (const reader of [stalled, healthy, events]) reader.leave('reset');
  });
});

describe('streams between agents', () => {
  let cluster: TwoRegions;
  beforeAll(async () => {
    cluster = await startTwoRegions({ settings: { logLevel: 'OFF', ...NO_RING } });
  });
  afterAll(() => cluster.stop());

  test.each(['plain=true', 'plain=true&logger=burst'])(
    'a stalled reader blocks the stream at its source, which drops lines and reports their number: monitor?%s',
    async (search) => {
      const { south, workers, nodeIds } = cluster;
      // Passes through two servers to the node.
      const reader = await StallingReader.open(
        south,
        `/v1/agent/monitor?${search}&log_level=warn&region=global&node_id=${nodeIds[0]}`,
      );
      reader.stall();
      const log = workers[0].logger.named('burst');
      const filler = 'x'.repeat(16_000);
      const sent = 3_000;
      for (let i = 0; i < sent; i += 1) {
        log.warn('line', { i, filler });
        if (i % 50 === 0) await new Promise((resolve) => setTimeout(resolve, 2));
      }
      reader.resume();
      await eventually(async () => expect(reader.lines + reader.lost).toBe(sent));
      expect(reader.lost).toBeGreaterThan(0);
      // 48 MB were logged. Only the content of the buffers of three agents and their connections arrived.
      expect(reader.bytes).toBeLessThan(24e6);
      reader.leave('reset');
    },
  );

  test('numbered events come from the named agent and can be resumed', async () => {
    const { north, workers, nodeIds } = cluster;
    const log = workers[1].logger.named('far');
    const path = `/v1/agent/monitor?log_level=warn&logger=far&node_id=${nodeIds[1]}`;
    const first = await openStream(north, path, { headers: { Accept: 'text/event-stream' } });
    streams.push(first);
    expect(first.response.headers.get('content-type')).toBe('text/event-stream');
    log.warn('one');
    const id = Number(/id: (\d+)\ndata: .*far: one\n/.exec(await first.readUntil('one\n\n'))?.[1]);
    log.warn('missed');
    const again = await openStream(workers[0], path, {
      headers: { Accept: 'text/event-stream', 'Last-Event-ID': `${id}` },
    });
    streams.push(again);
    log.warn('two');
    const text = await again.readUntil('two\n\n');
    expect(text).toMatch(new RegExp(`event: gap\ndata: \\{"from":${id + 1},"lost":\\d+,"to":\\d+\\}\n`));
  });

  test('the level of a logger is changed on the named agent', async () => {
    const { south, workers, nodeIds } = cluster;
    const path = `/v1/agent/log-level?region=global&node_id=${nodeIds[0]}`;
    const body = JSON.stringify({ Logger: 'far', Level: 'debug', TTL: '1m' });
    expect((await south.request(path, { method: 'PUT', body })).status).toBe(200);
    const loggersOf = async (agent: TestAgent, url: string) =>
      ((await agent.request(url)).json() as { Loggers: unknown[] }).Loggers;
    expect(await loggersOf(workers[0], '/v1/agent/log-level')).toHaveLength(1);
    expect(await loggersOf(south, path)).toHaveLength(1);
    expect(await loggersOf(south, '/v1/agent/log-level')).toHaveLength(0);
  });
});
