// Measures how fast task output reaches an OTLP receiver, and what an agent holds while the receiver is down.
import type { BuiltAgent } from '@steppe/test/kit';
import { eventually, jobSpec, MockServer, removeDirectory } from '@steppe/testing';
import { setTimeout as pause } from 'node:timers/promises';
import { exactCpuUs } from './cpu-time.js';
import { memoryOf } from './process-tree.js';
import { createSteppeCluster } from './products.js';
import { budgetCell, table } from './statistics.js';

const SIZES = [100_000, 1_000_000] as const;
const LINE_BYTES = 100;
const WITHIN_MS = 60_000;
/** Long enough for several attempts. */
const OUTAGE_MS = 4_000;
/** How much more a line may cost among ten times as many. */
const MOST_RATIO = 1.5;
/** How much the agent may grow with ten times the waiting output. */
const MOST_GROWTH_MB = 10;

interface Run {
  readonly perSecond: number;
  readonly cpuUsPerLine: number;
  readonly memoryMb: number;
}

const megabytesOf = ({ pid }: BuiltAgent): number => memoryOf(pid) / 1e6;

async function withAgent<T>(config: string, work: (agent: BuiltAgent) => Promise<T>): Promise<T> {
  const cluster = createSteppeCluster();
  const agent = cluster.add({
    config: `
      log_level = "ERROR"
      telemetry { prometheus_metrics = true }
      server { enabled = true bootstrap_expect = 1 }
      client { enabled = true network_interface = "lo" options { "driver.allowlist" = "raw_exec" } }
      plugin "raw_exec" { config { enabled = true } }
      ${config}`,
  });
  try {
    await agent.start();
    await agent.waitForNodes(1);
    return await work(agent);
  } finally {
    await cluster.stop('SIGTERM');
    removeDirectory(cluster.directory);
  }
}

/** Runs a task that writes numbered lines, all of which its log keeps. @returns the ID of its allocation */
async function writeLines(agent: BuiltAgent, count: number): Promise<string> {
  const text = 'GET /v1/orders/%07.0f 200 '.padEnd(LINE_BYTES - 2, 'Mozilla/5.0 (X11; Linux x86_64) ');
  const task = { Config: { command: 'seq', args: ['-f', text, `${count}`] }, LogConfig: { MaxFiles: 12 } };
  await agent.put('/v1/jobs', { Job: jobSpec('writer', { job: { Type: 'batch' }, task }) });
  return eventually(WITHIN_MS, async () => {
    const [allocation] = await agent.json<{ ID: string; ClientStatus: string }[]>('/v1/job/writer/allocations');
    if (allocation?.ClientStatus !== 'complete') throw new Error('the task has not ended');
    return allocation.ID;
  });
}

/** The baseline: what a shipper that reads through the API gets, before it splits or encodes anything. */
const measureApi = (count: number): Promise<Run> =>
  withAgent('', async (agent) => {
    const id = await writeLines(agent, count);
    await pause(OUTAGE_MS);
    const [memoryMb, startUs, startMs] = [megabytesOf(agent), exactCpuUs(agent.pid), performance.now()];
    const { body } = await fetch(`${agent.url}/v1/client/fs/logs/${id}?task=main&type=stdout&plain=true`);
    let bytes = 0;
    for await (const chunk of body ?? []) bytes += (chunk as Uint8Array).length;
    if (bytes !== count * LINE_BYTES) throw new Error(`the log has ${bytes} bytes`);
    const perSecond = (1_000 * count) / (performance.now() - startMs);
    return { perSecond, cpuUsPerLine: (exactCpuUs(agent.pid) - startUs) / count, memoryMb };
  });

/** The receiver drops connections while the task writes, and then accepts the backlog without decoding it. */
async function measureOtlp(count: number): Promise<Run & { readonly memoryAfterMb: number }> {
  let onRequest: (() => void) | undefined;
  const receiver = await MockServer.start((request, response) => {
    if (onRequest === undefined) return void response.destroy();
    request
      .resume()
      .once('end', onRequest)
      .once('end', () => response.end());
  });
  try {
    return await withAgent(`otlp { endpoint = "${receiver.url}" agent_log_level = "OFF" }`, async (agent) => {
      await writeLines(agent, count);
      await pause(OUTAGE_MS);
      const memoryMb = megabytesOf(agent);
      const marks: { readonly atMs: number; readonly cpuUs: number }[] = [];
      onRequest = () => void marks.push({ atMs: performance.now(), cpuUs: exactCpuUs(agent.pid) });
      await eventually(WITHIN_MS, async () => {
        // Requests for metrics would cost time during the measurement.
        if (performance.now() - (marks.at(-1)?.atMs ?? Number.POSITIVE_INFINITY) < 300)
          throw new Error('still sending');
        const { text } = await agent.request('/v1/metrics?format=prometheus');
        const sent = Number(/^nomad_otlp_sent\S* (\S+)/m.exec(text)?.[1]);
        if (sent !== count) throw new Error(`${sent} of ${count} lines were sent`);
      });
      const [first, last] = [marks[0], marks.at(-1)];
      if (first === undefined || last === undefined) throw new Error('nothing was sent');
      // The first batch was read during the outage.
      const lines = count * (1 - 1 / marks.length);
      const perSecond = (1_000 * lines) / (last.atMs - first.atMs);
      return {
        perSecond,
        cpuUsPerLine: (last.cpuUs - first.cpuUs) / lines,
        memoryMb,
        memoryAfterMb: megabytesOf(agent),
      };
    });
  } finally {
    await receiver.close();
  }
}

const whole = (value: number): string => Math.round(value).toLocaleString('en-US');

export async function run(): Promise<string> {
  if (process.platform !== 'linux') return 'Not measured: it needs `/proc`.';
  const [few, many] = SIZES;
  const api = [await measureApi(few), await measureApi(many)] as const;
  const otlp = [await measureOtlp(few), await measureOtlp(many)] as const;
  const isLinear = otlp[1].cpuUsPerLine / otlp[0].cpuUsPerLine <= MOST_RATIO;
  const growthMb = otlp[1].memoryMb - otlp[0].memoryMb;
  return table(
    [`one task, lines of ${LINE_BYTES} bytes`, ...SIZES.map((size) => `${whole(size)} lines`), 'budget'],
    [
      ['lines per second to an OTLP receiver', ...otlp.map(({ perSecond }) => whole(perSecond)), ''],
      ['lines per second as plain bytes through the API', ...api.map(({ perSecond }) => whole(perSecond)), ''],
      [
        'CPU time of the agent per line, OTLP',
        ...otlp.map(({ cpuUsPerLine }) => `${cpuUsPerLine.toFixed(1)} µs`),
        budgetCell(`ratio ≤ ${MOST_RATIO}`, isLinear),
      ],
      ['CPU time of the agent per line, API', ...api.map(({ cpuUsPerLine }) => `${cpuUsPerLine.toFixed(1)} µs`), ''],
      [
        'memory of the agent while the receiver is down',
        ...otlp.map(({ memoryMb }) => `${whole(memoryMb)} MB`),
        budgetCell(`difference ≤ ${MOST_GROWTH_MB} MB`, growthMb <= MOST_GROWTH_MB),
      ],
      [
        'memory of the agent after it has caught up',
        ...otlp.map(({ memoryAfterMb }) => `${whole(memoryAfterMb)} MB`),
        '',
      ],
      ['memory of an agent without a sink', ...api.map(({ memoryMb }) => `${whole(memoryMb)} MB`), ''],
    ],
  );
}
