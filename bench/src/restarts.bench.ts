// Measures what the users of a service notice when its secret changes: Steppe, and Nomad if it is installed, with the same job.
import { createTempDirectory, eventually, jobSpec, removeDirectory, ServiceLoad } from '@steppe/testing';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { table } from './statistics.js';
import { ask, WITHIN_MS } from './task-jobs.js';

interface Scenario {
  readonly count: number;
  readonly maxParallel: number;
}

const SCENARIOS: readonly Scenario[] = [
  { count: 3, maxParallel: 1 },
  { count: 30, maxParallel: 10 },
];
const START_SECONDS = 5;
const POLL_MS = 250;

/** Answers with its secret after 50 ms, leaves a file when it listens, and drops its requests when it is stopped. */
const PROGRAM = `
  const { MARKS, SECRET, NOMAD_ALLOC_ID, NOMAD_IP_http, NOMAD_PORT_http } = process.env;
  const server = require('node:http').createServer((_, response) => setTimeout(() => response.end(SECRET), 50));
  const mark = () => require('node:fs').writeFileSync(MARKS + '/' + SECRET + '-' + NOMAD_ALLOC_ID, '');
  setTimeout(() => server.listen(NOMAD_PORT_http, NOMAD_IP_http, mark), ${START_SECONDS * 1_000});`;

interface Outcome {
  readonly sent: number;
  readonly lost: number;
  /** The lost share of the requests, times the duration. */
  readonly downtimeMs: number;
  /** From the change until all instances listen with the new secret. */
  readonly rolloutMs: number;
}

function secretServiceJob(id: string, { count, maxParallel }: Scenario, marks: string): object {
  const template = {
    EmbeddedTmpl: `SECRET={{ with nomadVar "nomad/jobs/${id}" }}{{ .secret }}{{ end }}`,
    DestPath: 'secrets/env',
    Envvars: true,
    Wait: { Min: 1e8, Max: 4e8 },
  };
  const task = {
    Config: { command: process.execPath, args: ['-e', PROGRAM] },
    Env: { MARKS: marks },
    Resources: { CPU: 10, MemoryMB: 96 },
    LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
    Templates: [template],
  };
  const check = { Type: 'tcp', Interval: 1e9, Timeout: 1e9 };
  const group = {
    Name: 'main',
    Count: count,
    Update: { MaxParallel: maxParallel, MinHealthyTime: 1e9 },
    ShutdownDelay: 1e9,
    EphemeralDisk: { SizeMB: 10 },
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [{ Name: id, Provider: 'nomad', PortLabel: 'http', Checks: [check] }],
  };
  return jobSpec(id, { job: { Name: id, Datacenters: ['*'] }, group, task });
}

/** Polls slowly, to leave the machine to the agent. */
const until = (what: string, isMet: () => boolean | Promise<boolean>): Promise<void> =>
  eventually(WITHIN_MS, async () => {
    if (await isMet()) return;
    await pause(POLL_MS);
    throw new Error(`timed out waiting until ${what}`);
  });

async function changeSecret(agent: ComparedAgent, scenario: Scenario, directory: string): Promise<Outcome> {
  const id = `web-${scenario.count}`;
  const marks = createTempDirectory(directory);
  const put = (path: string, body: object): Promise<unknown> =>
    ask(agent, path, { method: 'PUT', body: JSON.stringify(body) });
  const setSecret = (secret: string): Promise<unknown> => put(`/v1/var/nomad/jobs/${id}`, { Items: { secret } });
  await setSecret('old');
  await put('/v1/jobs', { Job: secretServiceJob(id, scenario, marks) });
  try {
    await until('the job is healthy', async () => {
      const deployment = await ask<{ Status: string } | null>(agent, `/v1/job/${id}/deployment`);
      return deployment?.Status === 'successful';
    });
    const load = new ServiceLoad({ api: agent.url, service: id });
    const begunMs = performance.now();
    try {
      await setSecret('new');
      const renewed = (): number => readdirSync(marks).filter((name) => name.startsWith('new-')).length;
      await until('all instances have the new secret', () => renewed() === scenario.count);
    } finally {
      await load.stop();
    }
    const rolloutMs = performance.now() - begunMs;
    const { sent, losses } = load;
    return { sent, lost: losses.length, downtimeMs: (rolloutMs * losses.length) / sent, rolloutMs };
  } finally {
    await ask(agent, `/v1/job/${id}`, { method: 'DELETE' });
    await until('the job has stopped', async () => {
      const all = await ask<readonly { ClientStatus: string }[]>(agent, `/v1/job/${id}/allocations`);
      return all.every(({ ClientStatus }) => ClientStatus !== 'running' && ClientStatus !== 'pending');
    });
  }
}

async function measure(product: Product, parent: string): Promise<readonly Outcome[]> {
  const directory = join(parent, `${product}-run`);
  mkdirSync(directory);
  const agent = await startComparedAgent(product, { directory, driver: 'raw_exec', driverConfig: 'enabled = true' });
  try {
    const outcomes: Outcome[] = [];
    for (const scenario of SCENARIOS) outcomes.push(await changeSecret(agent, scenario, directory));
    return outcomes;
  } finally {
    await agent.stop();
  }
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const VALUES: readonly (readonly [name: string, text: (outcome: Outcome) => string])[] = [
  ['requests lost', ({ lost, sent }) => `${lost} of ${sent}`],
  ['downtime', ({ downtimeMs }) => seconds(downtimeMs)],
  ['until all have the new secret', ({ rolloutMs }) => seconds(rolloutMs)],
];

const NOTE =
  `An instance takes ${START_SECONDS} s to start and 50 ms to answer. The job has the default \`splay\` of 5 s, and a ` +
  '`shutdown_delay` and `min_healthy_time` of 1 s. The client tries the next registered instance if a connection is refused. ' +
  'Downtime is the lost share of the requests times the duration. Each figure is of one change; `splay` is random.';

export async function run(): Promise<string> {
  const directory = createTempDirectory();
  try {
    const ours = await measure('Steppe', directory);
    const theirs = hasNomad ? await measure('Nomad', directory) : [];
    const rows = SCENARIOS.flatMap(({ count, maxParallel }, i) =>
      VALUES.map(([name, text]) => [
        `${count} instances, \`max_parallel = ${maxParallel}\`: ${name}`,
        ...[ours[i], theirs[i]].map((outcome) => (outcome === undefined ? '' : text(outcome))),
      ]),
    );
    return `${table(['measurement', 'Steppe', 'Nomad'], rows)}\n\n${NOTE}${hasNomad ? '' : `\n\n${NO_NOMAD}`}`;
  } finally {
    removeDirectory(directory);
  }
}
