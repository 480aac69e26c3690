// Accounts for the memory of an idle worker, beside a bare Node.js and another build.
import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { prepareBaseline } from './baseline-build.js';
import { askProbe, formatMib, MEMORY_PROBE, readResidentBytes, takeAccount } from './memory-account.js';
import { describeNode } from './node-build.js';
import { createComparedCluster } from './products.js';
import { table } from './statistics.js';

const EARLY_MS = 10_000;
/** V8 can take two minutes to shrink the heap of an idle process. */
const SETTLED_MS = 180_000;

export async function run(): Promise<string> {
  const { main, commit } = prepareBaseline();
  const baseline = resolve(main, '../../../../worker/dist/bundle/main.mjs');
  const second = process.env['STEPPE_BENCH_NODE'];
  const tables = await Promise.all(
    [process.execPath, ...(second ? [second] : [])].map((node) => measure(node, baseline)),
  );
  const method =
    `The baseline is the worker of commit \`${commit}\`. Each column is one process. The workers have the default drivers and no tasks, and are registered with a server. ` +
    'The parts add up to the memory after three minutes. The two rests are differences, and uncertain by about 1 MiB, because the probe that reads the heap also adds to it.';
  return [...tables, method].join('\n\n');
}

async function measure(node: string, baseline: string): Promise<string> {
  const cluster = createComparedCluster('Steppe');
  const probe = cluster.write('probe.cjs', MEMORY_PROBE);
  const startIdle = (name: string, modules: readonly string[]): number => {
    const text = `${JSON.stringify(modules)}.forEach((name) => process.getBuiltinModule(name)); setInterval(() => {}, 1e6);`;
    const child = spawn(node, [`--require=${probe}`, cluster.write(name, text)], { stdio: 'ignore', env: {} });
    cluster.onStop(() => child.kill());
    return child.pid ?? Number.NaN;
  };
  const options = {
    servers: [cluster.addServer({}).host],
    config: `
      plugin "docker" { config { endpoint = "unix://${cluster.directory}/no-engine.sock" } }
      plugin "podman" { config { socket_path = "unix://${cluster.directory}/no-engine.sock" } }`,
    // With further CAs, Node.js would also parse its own.
    runner: ['env', '-u', 'NODE_EXTRA_CA_CERTS', node, `--require=${probe}`],
  };
  const scout = cluster.addWorker(options);
  try {
    await cluster.start();
    const { builtIns } = await askProbe(probe, scout.pid);
    await scout.stop();
    const pids = [
      startIdle('bare.mjs', []),
      startIdle('built-ins.mjs', builtIns),
      (await cluster.addWorker(options).start()).pid,
      (await cluster.addWorker({ ...options, executable: baseline }).start()).pid,
    ];
    await sleep(EARLY_MS);
    const early = pids.map((pid) => formatMib(readResidentBytes(pid)));
    await sleep(SETTLED_MS - EARLY_MS);
    const accounts = await Promise.all(pids.map((pid) => takeAccount(probe, pid)));
    const rows = Object.keys(accounts[0] ?? {}).map((name) => [name].concat(accounts.map((each) => each[name] ?? '')));
    const version = describeNode(node);
    return table(
      [`Node.js ${version}`, 'bare', "with the worker's built-in modules", 'worker', 'baseline'],
      [['resident after ten seconds', ...early], ...rows],
    );
  } finally {
    await cluster.stop('SIGTERM');
  }
}
