import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { encodeFrame } from '@steppe/log-stream/internal';
import type { Logger as LoggerType } from '@steppe/runtime';
import { Logger } from '@steppe/runtime/di';
import { closedPort, createTempDirectory, eventually, MockServer, TcpProxy } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startTwoRegions, type TwoRegions } from '../api/forwarding-cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';

const directory = createTempDirectory();
const logFile = join(directory, 'agent.log');
let agent: TestAgent;
let log: LoggerType;
beforeAll(async () => {
  const spy = new ContainerModule(({ onActivation }) => {
    onActivation(Logger, (_, instance) => (log = instance));
  });
  agent = await startDevAgent({
    settings: { logFile, logRing: { enabled: true, path: join(directory, 'ring') } },
    modules: [spy],
  });
  log = log.named('test');
});
afterAll(() => agent.stop());

const monitor = (...args: readonly string[]) => steppe('monitor', `-address=${agent.url}`, ...args);

/** Logs repeatedly until the program shows the text, because the start of its stream cannot be observed. */
async function logUntilShown(program: ReturnType<typeof monitor>, text: string): Promise<void> {
  const timer = setInterval(() => log.warn(text), 50);
  await program.waitFor(text).finally(() => clearInterval(timer));
}

describe('steppe monitor', () => {
  test('prints log lines unchanged until it is interrupted, and then exits with code 0', async () => {
    const program = monitor('-log-level=DEBUG');
    await logUntilShown(program, 'hello');
    log.debug('fine', { a: 'b c' });
    await program.waitFor('fine');
    program.kill('SIGINT');
    expect(await program.exit).toBe(0);
    expect(program.stdout).toMatch(/\[DEBUG\] test: fine: a="b c"\n/);
    expect(program.stderr).toBe('');
  });

  test('colors levels on request, and prints JSON with either name of the flag', async () => {
    log.warn('in colour');
    const past = ['-follow=false', '-logger=test', '-grep=in colour', '-tail=1'];
    const coloured = await finished(monitor(...past, '-force-color'));
    expect(coloured.text).toContain(' \u001b[33m[WARN]\u001b[0m  test: in colour\n');
    const json = await finished(monitor(...past, '-json'));
    expect(JSON.parse(json.text)).toMatchObject({ '@level': 'warn', '@message': 'in colour' });
  });

  test('rejects an invalid level', async () => {
    const { code, text } = await finished(monitor('-log-level=loud'));
    expect([code, text]).toEqual([
      1,
      'Error starting monitor: Unexpected response code: 400 (Unknown log level: loud)\n',
    ]);
  });

  test('rejects two targets, an unknown node and an unreachable agent', async () => {
    const [node] = (await agent.request('/v1/nodes')).json() as { ID: string }[];
    const id = node?.ID ?? '';
    expect((await finished(monitor(`-node-id=${id}`, '-server-id=x'))).text).toBe(
      'Error starting monitor: Unexpected response code: 400 (Cannot target node and server simultaneously)\n',
    );
    expect(await finished(monitor('-node-id=ffff'))).toEqual({
      code: 1,
      text: 'No node(s) with prefix or id "ffff" found\n',
    });
    expect((await finished(steppe('monitor', `-address=http://${await closedPort()}`))).text).toMatch(
      /^Error starting monitor: Get "http:\/\/127\.[\d.]+:\d+\/v1\/agent\/monitor\?.*connection refused\nNo agent listens .*\n$/,
    );
    const found = monitor(`-node-id=${id.slice(0, 8)}`, '-tail=1', '-follow=false');
    expect((await finished(found)).code).toBe(0);
  });

  test('prints past records by time, number, logger, pattern and field, and exits by itself', async () => {
    log.named('choose').info('apple', { n: 1 });
    log.named('choose').info('pear', { n: 2 });
    const chosen = async (...args: readonly string[]): Promise<string[]> => {
      const { code, text } = await finished(monitor('-follow=false', '-logger=test.choose', ...args));
      expect(code).toBe(0);
      return [...text.matchAll(/test\.choose: (\w+)/g)].map((match) => match[1] ?? '');
    };
    expect(await chosen()).toEqual(['apple', 'pear']);
    expect(await chosen('-tail=1')).toEqual(['pear']);
    expect(await chosen('-since=10m', '-grep=^test.*apple')).toEqual(['apple']);
    expect(await chosen('-field=n=2')).toEqual(['pear']);
    expect(await chosen('-plain', '-since=seq:0', '-tail=2')).toEqual(['apple', 'pear']);
    const json = await finished(monitor('-follow=false', '-logger=test.choose', '-log-json', '-tail=1'));
    expect(JSON.parse(json.text)).toMatchObject({ '@message': 'pear', n: 2 });
    const wrong = await finished(monitor('-field=n'));
    expect([wrong.code, wrong.text]).toEqual([
      1,
      `-field must be <key>=<value>, got "n"\nFor additional help try 'steppe monitor -help'\n`,
    ]);
  });

  test('resumes after a broken connection without losing or repeating lines', async () => {
    const { hostname, port } = new URL(agent.url);
    const proxy = new TcpProxy({ host: hostname, port: Number(port) });
    const near = await proxy.start({ host: '127.0.0.1', port: 0 });
    const program = steppe('monitor', `-address=http://${near.host}:${near.port}`, '-logger=test.break');
    let n = 0;
    const timer = setInterval(() => log.named('break').info(`number ${(n += 1)}.`), 20);
    await program.waitFor('number ');
    proxy.setFault('closed');
    await program.waitFor('connection to the log lost');
    const missed = n + 3;
    await eventually(() => expect(n).toBeGreaterThan(missed));
    proxy.setFault('none');
    await program.waitFor(`number ${missed + 3}.`);
    clearInterval(timer);
    program.kill('SIGTERM');
    expect(await program.exit).toBe(0);
    const numbers = [...program.stdout.matchAll(/number (\d+)\./g)].map((match) => Number(match[1]));
    const first = numbers[0] ?? 0;
    expect(numbers).toEqual(numbers.map((_, i) => first + i));
    expect(program.stdout).not.toContain('dropped');
    await proxy.stop();
  });
});

describe('steppe monitor with a Nomad agent', () => {
  let url: string;
  const queries: string[] = [];
  let answer = Buffer.alloc(0);
  beforeAll(async () => {
    const server = await MockServer.start((request, response) => {
      queries.push(request.url ?? '');
      response.writeHead(200, { 'Content-Type': 'application/json' });
      response.end(answer);
    });
    url = server.url;
  });

  const frame = (text: string) =>
    Buffer.from(encodeFrame({ data: Buffer.from(text), fileEvent: text === '' ? '' : 'log', offset: 0 }));

  test('prints the content of the frames and exits at the end of the stream', async () => {
    answer = Buffer.concat([
      frame('one\nt'),
      frame(''),
      frame('wo\n'),
      Buffer.from('{"FileEvent":"log","Offset":1024}'),
    ]);
    const program = steppe('monitor', `-address=${url}`);
    expect([await program.exit, program.stdout, program.stderr]).toEqual([0, 'one\ntwo\n', '']);
    expect(queries.at(-1)).toBe(
      '/v1/agent/monitor?log_level=&log_json=false&log_include_location=false&node_id=&server_id=',
    );
  });

  test('prints an error that the agent sends instead of a frame', async () => {
    answer = Buffer.concat([frame('one\n'), Buffer.from('rpc error: boom')]);
    const program = steppe('monitor', `-address=${url}`);
    expect([await program.exit, program.stdout, program.stderr]).toEqual([
      1,
      'one\n',
      'error monitoring logs: invalid stream frame: rpc error: boom\n',
    ]);
  });
});

describe('steppe monitor -all', () => {
  let cluster: TwoRegions;
  beforeAll(async () => {
    cluster = await startTwoRegions();
  });
  afterAll(() => cluster.stop());

  test('merges the logs of servers in all regions and of the given nodes, with the source of each line', async () => {
    const { north, south, workers, nodeIds } = cluster;
    const node = nodeIds[0].slice(0, 8);
    for (const isJson of [false, true]) {
      const program = steppe('monitor', `-address=${north.url}`, '-all', `-node-id=${node}`, `-log-json=${isJson}`);
      const timer = setInterval(() => {
        for (const each of [north, south, ...workers]) each.logger.named('here').warn('hello');
      }, 50);
      for (const name of ['alder.global', 'birch.elsewhere', node]) {
        await program.waitFor(isJson ? `{"@agent":"${name}","@level":"warn"` : `[${name}] 2`);
      }
      clearInterval(timer);
      program.kill('SIGINT');
      expect(await program.exit).toBe(0);
      const lines = program.stdout.trimEnd().split('\n');
      if (isJson) for (const line of lines) expect(JSON.parse(line)).toHaveProperty('@agent');
      else for (const line of lines) expect(line).toMatch(/^\[(alder\.global|birch\.elsewhere|[0-9a-f]{8})\] 2\d{3}-/);
    }
  });
});

describe('steppe monitor export', () => {
  const run = (...args: readonly string[]) => finished(steppe('monitor', 'export', `-address=${agent.url}`, ...args));

  test('prints the log file', async () => {
    log.warn('for the export', { text: 'ä€😀' });
    let text = '';
    for (let i = 0; i < 100 && !text.includes('for the export'); i += 1) text = (await run('-on-disk')).text;
    expect(text).toContain('[WARN]  test: for the export: text=ä€😀\n'.replace('text=ä€😀', 'text="ä€😀"'));
  });

  test.each([
    [[], 'Error starting monitor: Unexpected response code: 400 (Either -service-name or -on-disk must be set)\n'],
    [
      ['-on-disk', '-service-name=nomad'],
      'Error starting monitor: Unexpected response code: 400 (Cannot target journald and nomad log file simultaneously)\n',
    ],
    [['-on-disk', '-log-follow'], 'Error starting monitor: Unexpected response code: 400 (Cannot follow log file)\n'],
    [
      ['-service-name=docker'],
      "Error starting monitor: Unexpected response code: 422 (service name must include 'nomad)\n",
    ],
  ])('%j reports the error', async (args, text) => {
    expect(await run(...args)).toEqual({ code: 1, text });
  });

  test('can treat an empty log as an error', async () => {
    const empty = join(directory, 'empty.log');
    writeFileSync(empty, '');
    const quiet = await startDevAgent({ settings: { logFile: empty, logLevel: 'OFF' } });
    const program = steppe('monitor', 'export', `-address=${quiet.url}`, '-on-disk');
    expect(await finished(program)).toEqual({
      code: 1,
      text: 'Returned no data or errors, check your log_file configuration or service name\n',
    });
    await quiet.stop();
  });
});
