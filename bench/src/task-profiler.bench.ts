// Measures the requests that the idle profiler costs a task of the `node` driver.
// Two runs of one program differ by more than 2 %, and so do two seconds of one run. So two tasks serve at once on one
// core, where noise hits both, and take turns with the profiler, which cancels the difference between their processes.
import { ApiClient, Cluster } from '@steppe/test/kit';
import { eventually } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { budgetCell, estimate, table } from './statistics.js';

/** Just over two periods of the profiler's timer. */
const TURN_MS = 210;
/** As often as an open console does. */
const READ_USAGE_MS = 5_000;
const WARM_UP_MS = 3_000;
const ROUNDS = 110;
const BUDGET_PERCENT = 2;

/** Runs before the driver's preload, and lets the program stop and restart the preload's timers. */
const SWITCH = `
const start = setInterval, timers = [];
globalThis.setInterval = (work, ms) => timers[timers.push({ work, ms, timer: start(work, ms) }) - 1].timer;
module.exports = (isOn) => {
  if (timers.length !== 2) throw new Error('expected the timers of the profiler and the heartbeat');
  for (const each of timers) {
    clearInterval(each.timer);
    if (isOn) each.timer = start(each.work, each.ms);
  }
};`;

/** `/on`, `/off` and `/control` begin a turn, and return the previous one's requests per CPU time. */
const PROGRAM = `
const setTimers = require('./switch.cjs');
const items = Array.from({ length: 20 }, (_, id) => ({ id, name: 'item ' + id }));
const cpuUs = () => { const { user, system } = process.cpuUsage(); return user + system; };
let requests = 0, since = cpuUs(), mode;
const server = require('node:http').createServer(({ url }, response) => {
  if (url === '/') return requests++, response.end(JSON.stringify(items));
  if (mode === '/control') for (const end = since + (cpuUs() - since) / ${1 - BUDGET_PERCENT / 100}; cpuUs() < end; );
  response.end(String(requests / (cpuUs() - since)));
  setTimers(url === '/on');
  [requests, since, mode] = [0, cpuUs(), url];
}).listen(0, '127.0.0.1', () => console.log(JSON.stringify({ pid: process.pid, port: server.address().port })));`;

const TASK = {
  Name: 'web',
  Driver: 'node',
  Config: { module: 'local/main.cjs', heartbeat: '10m' },
  Env: { NODE_OPTIONS: '--require ./local/switch.cjs' },
  Templates: [
    { DestPath: 'local/main.cjs', EmbeddedTmpl: PROGRAM },
    { DestPath: 'local/switch.cjs', EmbeddedTmpl: SWITCH },
  ],
};

type Mode = 'on' | 'off' | 'control';

interface Instance {
  readonly port: number;
  readonly serveTurn: (mode: Mode) => Promise<number>;
}

async function startInstance(agent: ApiClient, ID: string): Promise<Instance> {
  await agent.put('/v1/jobs', { Job: { ID, TaskGroups: [{ Name: 'app', Tasks: [TASK] }] } });
  return eventually(async () => {
    const [alloc] = await agent.json<{ ID: string }[]>(`/v1/job/${ID}/allocations`);
    const log = `/v1/client/fs/logs/${alloc?.ID}?task=web&type=stdout&plain=true`;
    const { pid, port } = await agent.json<{ pid: number; port: number }>(log);
    execFileSync('taskset', ['-a', '-p', '1', `${pid}`]);
    const task = new ApiClient(`http://127.0.0.1:${port}`);
    let turns = 0;
    const serveTurn = async (mode: Mode): Promise<number> => {
      const readsUsage = mode === 'on' && turns++ % Math.floor(READ_USAGE_MS / TURN_MS) === 0;
      await task.json(`/${mode}`);
      await Promise.all([delay(TURN_MS), readsUsage && agent.json(`/v1/client/allocation/${alloc?.ID}/stats`)]);
      return task.json<number>('/off');
    };
    return { port, serveTurn };
  });
}

/** Sends a request whenever a response arrives. */
function openLoad({ port }: Instance): Socket {
  const send = (): void => void socket.write('GET / HTTP/1.1\r\nHost: task\r\n\r\n');
  const socket = connect(port, '127.0.0.1', send).on('data', send);
  return socket;
}

async function measure([a, b]: readonly [Instance, Instance], mode: Mode, connections: number): Promise<string[]> {
  const sockets = Array.from({ length: connections }, () => [openLoad(a), openLoad(b)]).flat();
  const measureRatio = async (treated: Instance, other: Instance): Promise<number> => {
    const [rate, baseline] = await Promise.all([treated.serveTurn(mode), other.serveTurn('off')]);
    return rate / baseline;
  };
  const costs: number[] = [];
  try {
    await delay(WARM_UP_MS);
    while (costs.length < ROUNDS) {
      costs.push(100 * (1 - Math.sqrt((await measureRatio(a, b)) * (await measureRatio(b, a)))));
    }
  } finally {
    for (const socket of sockets) socket.destroy();
  }
  const { mean, margin } = estimate(costs);
  return [
    `${mode === 'on' ? 'idle profiler' : `control that wastes ${BUDGET_PERCENT} %`}, ${connections} connections`,
    `${mean.toFixed(2)} %`,
    `± ${margin.toFixed(2)} %`,
    mode === 'on' ? budgetCell(`< ${BUDGET_PERCENT} %`, mean + margin < BUDGET_PERCENT) : '–',
  ];
}

export async function run(): Promise<string> {
  if (process.platform !== 'linux') return 'Not measured: this benchmark needs Linux.';
  const cluster = new Cluster();
  const agent = cluster.addServer({
    config: 'client { enabled = true } plugin "node" { config { allowed_isolation = ["process"] } }',
  });
  try {
    await cluster.start();
    const pair = [await startInstance(agent, 'a'), await startInstance(agent, 'b')] as const;
    const rows = [await measure(pair, 'control', 100), await measure(pair, 'on', 100), await measure(pair, 'on', 10)];
    return [
      table(['workload', 'requests lost', '95 % confidence', 'budget'], rows),
      `Requests per CPU time of a \`node:http\` server. With the profiler, its timer runs, and the task's usage is read every ${READ_USAGE_MS / 1_000} seconds. The baseline has neither, and keeps only the unused socket. The whole confidence interval must meet the budget.`,
    ].join('\n\n');
  } finally {
    await cluster.stop();
  }
}
