// Measures the cost of a log line without open streams, compared with pino and the last release writing the same fields to a file, and the throughput of
// ten HTTP readers in another process, one of which is stalled.
import * as current from '@steppe/log-stream';
import { LogHubImpl, MonitorStream } from '@steppe/log-stream';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, MockServer, removeDirectory } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { destination, pino } from 'pino';
import { prepareBaseline } from './baseline-build.js';
import { median, table } from './statistics.js';

const ROUNDS = 7;
const LINES = 100_000;
const BATCH = 100;
const READERS = 10;
const clock = new SystemClock();

type Log = (i: number) => void;

/** Nanoseconds per line. Yields to the event loop regularly, like an agent does. */
async function costNs(log: Log): Promise<number> {
  const begun = performance.now();
  for (let i = 0; i < LINES; i += 1) {
    log(i);
    if (i % BATCH === 0) await turn();
  }
  return ((performance.now() - begun) * 1e6) / LINES;
}

const logFields = (i: number) => ({ i, peer: '10.0.0.7:4647', elapsed_ms: 1.5 });

const ITEMS = [
  { sku: 'tea', count: 2 },
  { sku: 'cup', count: 1 },
];
const orderFields = (items: number) => {
  const order = { id: 'o-17', user: { name: 'ada' }, items: Array.from({ length: items }, (_, n) => ITEMS[n % 2]) };
  return (i: number) => ({ i, order });
};

const KINDS = [
  { what: 'line written as text, ns', json: false, level: 'info', fields: logFields },
  { what: 'line written as JSON, ns', json: true, level: 'info', fields: logFields },
  { what: 'JSON line with an order of 2 items, ns', json: true, level: 'info', fields: orderFields(2) },
  { what: 'JSON line with an order of 20 items, ns', json: true, level: 'info', fields: orderFields(20) },
  { what: 'line below the log level, ns', json: false, level: 'debug', fields: logFields },
] as const;

async function unfollowed(directory: string, baseline: typeof current): Promise<readonly (readonly string[])[]> {
  const rows: string[][] = [];
  for (const { what, json, level, fields } of KINDS) {
    const hubs = [current, baseline].map((library, n) => {
      const hub = new library.LogHubImpl({ level: 'info', json }, { clock });
      const file = new library.RotatingLogFile({ path: join(directory, `hub-${n}.log`) }, { clock });
      hub.addSink(file);
      const logger = hub.logger('bench');
      return { file, log: (i: number) => logger[level]('line', fields(i)) };
    });
    const out = destination({ dest: join(directory, 'pino.log'), sync: false });
    const theirs = pino({ level: 'info', name: 'bench' }, out);
    const logs: readonly Log[] = [...hubs.map(({ log }) => log), (i) => theirs[level](fields(i), 'line')];
    const rounds: number[][] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const costs: number[] = [];
      for (const log of logs) costs.push(await costNs(log));
      rounds.push(costs);
    }
    const ns = (n: number): string => median(rounds.map((costs) => costs[n] ?? 0)).toFixed(0);
    const ratio = (n: number): string => median(rounds.map((costs) => (costs[0] ?? 0) / (costs[n] ?? 1))).toFixed(2);
    rows.push([what, ns(0), ns(2), ratio(2), ns(1), ratio(1)]);
    out.end();
    await Promise.all([once(out, 'close'), ...hubs.map(({ file }) => file.close())]);
  }
  return rows;
}

/** Reads all streams except one, which it stalls. Prints the number of lines of each stream on request. */
const READER = `
const http = require('node:http');
const [port, readers] = process.argv.slice(1).map(Number);
const counts = Array.from({ length: readers - 1 }, () => ({ lines: 0, lost: 0 }));
let open = 0;
const opened = () => { open += 1; if (open === readers) process.stdout.write('open\\n'); };
for (const count of counts) http.get({ port, agent: false }, (response) => {
  response.on('data', (bytes) => {
    for (const byte of bytes) if (byte === 10) count.lines += 1;
    if (bytes.includes('Monitor dropped')) count.lost += 1;
  });
  opened();
});
http.get({ port, agent: false }, (response) => { response.pause(); opened(); });
process.stdin.on('data', () => process.stdout.write(JSON.stringify(counts) + '\\n'));
`;

function listen(hub: LogHubImpl): Promise<MockServer> {
  return MockServer.start((_request, response) => {
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    response.flushHeaders();
    const sink = {
      write: (bytes: Uint8Array) => response.write(bytes),
      onDrain: (callback: () => void) => void response.once('drain', callback),
    };
    void new MonitorStream({ level: 'info', plain: true }, { hub, clock }).run(sink, { signal: gone.signal });
  });
}

async function followed(): Promise<readonly string[]> {
  const hub = new LogHubImpl({ level: 'off' }, { clock });
  const server = await listen(hub);
  const { port } = server;
  const child = spawn(process.execPath, ['-e', READER, `${port}`, `${READERS}`], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  child.stdout.setEncoding('utf8');
  const answer = (): Promise<string> => new Promise((resolve) => child.stdout.once('data', resolve));
  await answer();
  const log = hub.logger('bench');
  const before = process.memoryUsage.rss();
  const begun = performance.now();
  for (let i = 0; i < LINES; i += 1) {
    log.info('line', logFields(i));
    if (i % BATCH === 0) await turn();
  }
  let counts: readonly { readonly lines: number; readonly lost: number }[];
  do {
    child.stdin.write('?');
    counts = JSON.parse(await answer()) as typeof counts;
  } while (counts.some(({ lines, lost }) => lines < LINES && lost === 0));
  const seconds = (performance.now() - begun) / 1_000;
  const grownMb = (process.memoryUsage.rss() - before) / 2 ** 20;
  const lost = counts.filter((count) => count.lost > 0).length;
  child.kill();
  await server.close();
  const delivered = (LINES * counts.length) / seconds;
  return [
    `lines/s delivered to ${counts.length} readers, with another one stalled`,
    delivered.toFixed(0),
    `${lost} readers lost lines; memory ${grownMb < 0 ? '' : '+'}${grownMb.toFixed(0)} MB`,
    '',
    '',
    '',
  ];
}

export async function run(): Promise<string> {
  const { commit, checkout } = prepareBaseline();
  const entry = pathToFileURL(join(checkout, 'packages/log-stream/dist/index.js'));
  const baseline = (await import(entry.href)) as typeof current;
  const directory = createTempDirectory();
  try {
    const head = ['operation', 'log hub', 'pino', 'ratio', `log hub of ${commit}`, 'ratio'];
    return table(head, [...(await unfollowed(directory, baseline)), await followed()]);
  } finally {
    removeDirectory(directory);
  }
}
