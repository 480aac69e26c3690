// Measures how soon a change of one line answers requests after `steppe deploy -skip-build` is started.
import { Cluster, writeExpressProject, writeExpressSource, type BuiltAgent } from '@steppe/test/kit';
import { createTempDirectory, eventually, freePort, Program, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { budgetCell, median } from './statistics.js';

const ROUNDS = 3;
const BUDGET_MS = 5_000;

/** Each further copy of Express is an alias with its own dependencies. */
function createProject(copies: number): string {
  const project = createTempDirectory();
  writeExpressProject(project);
  const modules = join(project, 'node_modules');
  const packages = readdirSync(modules).filter((name) => !name.endsWith('esbuild'));
  const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8')) as {
    dependencies: Record<string, string>;
  };
  for (let n = 1; n < copies; n += 1) {
    const alias = join(modules, `express-${n}`);
    for (const name of packages)
      cpSync(join(modules, name), name === 'express' ? alias : join(alias, 'node_modules', name), { recursive: true });
    manifest.dependencies[basename(alias)] = 'npm:express@5';
  }
  return writeFiles(project, { 'package.json': JSON.stringify(manifest) });
}

async function expectVersion(address: string, version: string): Promise<void> {
  if ((await (await fetch(`http://${address}/version`)).text()) !== version) throw new Error(`${version} does not run`);
}

async function timeDeploy(server: BuiltAgent, project: string, name: string, version: string) {
  const begunMs = performance.now();
  const command = server
    .command('deploy', '-skip-build', '-verbose', `-name=${name}`, project)
    .then(({ code, text }) => {
      if (code !== 0) throw new Error(text);
      return text;
    });
  const answer = eventually(async () => {
    const instances = await server.json<{ Address: string; Port: number }[]>(`/v1/service/${name}?healthy=false`);
    await Promise.any(instances.map(({ Address, Port }) => expectVersion(`${Address}:${Port}`, version)));
    return performance.now() - begunMs;
  });
  const [output, ms] = await Promise.all([command, answer]);
  return { output, ms };
}

async function timeTar(project: string, version: string): Promise<number> {
  const cwd = createTempDirectory();
  const PORT = `${await freePort()}`;
  const begunMs = performance.now();
  execFileSync('sh', ['-c', 'tar -czf - -C "$0" --exclude="*esbuild" . | tar -xzf -', project], { cwd });
  const program = new Program('dist/server.js', [], { cwd, environment: { PORT } });
  await eventually(() => expectVersion(`127.0.0.1:${PORT}`, version)).finally(() => program.kill('SIGKILL'));
  return performance.now() - begunMs;
}

const inSeconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

async function measure(server: BuiltAgent, copies: number): Promise<string> {
  const project = createProject(copies);
  const rounds: { readonly output: string; readonly ms: number; readonly tarMs: number }[] = [];
  for (let round = 0; round <= ROUNDS; round += 1) {
    const version = `v${round}`;
    writeExpressSource(project, version);
    execFileSync('npm', ['run', 'build'], { cwd: project, stdio: 'pipe' });
    const tarMs = await timeTar(project, version);
    rounds.push({ ...(await timeDeploy(server, project, `shop-${copies}`, version)), tarMs });
  }
  const [first, ...changes] = rounds;
  const changeMs = median(changes.map(({ ms }) => ms));
  const output = changes[0]?.output ?? '';
  const cells = [
    copies === 1 ? 'Express' : `${copies} times the dependencies`,
    /Packing dependencies: ([^;\n]+)/.exec(output)?.[1],
    inSeconds(first?.ms ?? 0),
    inSeconds(changeMs),
    [...output.matchAll(/^Uploading \S+ \((.+)\)$/gm)].map(([, size]) => size).join(' + '),
    inSeconds(median(changes.map(({ tarMs }) => tarMs))),
    budgetCell(`≤ ${inSeconds(BUDGET_MS)}`, changeMs <= BUDGET_MS),
  ];
  return `| ${cells.join(' | ')} |`;
}

const NOTE =
  'Time from the start of `steppe deploy -skip-build` until the new code answers a request, with a server and a client agent on one ' +
  `machine, ACLs and the sandbox. A change is the median of ${ROUNDS}. The baseline pipes the same ` +
  'files through `tar` and gzip into a new directory, and starts Node.js there.';

export async function run(): Promise<string> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    return 'Not measured: the sandbox needs Linux and root.';
  const cluster = new Cluster({ hasAcl: true });
  const server = cluster.addServer({ name: 'server' });
  const worker = cluster.addWorker({ servers: [server.host], config: 'client { network_interface = "lo" }' });
  chmodSync(dirname(worker.dataDir), 0o755);
  try {
    await cluster.start();
    const head =
      '| App | Dependencies | First deployment | Change of one line | Uploaded for it | `tar` and `node` | budget |';
    return [
      head,
      '|---|---|---:|---:|---:|---:|---|',
      await measure(server, 1),
      await measure(server, 10),
      '',
      NOTE,
    ].join('\n');
  } finally {
    await cluster.stop();
  }
}
