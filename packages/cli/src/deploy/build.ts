import { startProgram } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { chooseBuildValues } from './build-values.js';
import { findFramework } from './frameworks.js';
import { ancestorsOf, findPackageManager, type Installation } from './packages.js';
import type { Step } from './start-script.js';

interface BuildOptions {
  /** The values of the deployment. */
  readonly values: ReadonlyMap<string, string>;
  /** Those of them that the build may get. */
  readonly allowed: readonly string[];
  /** Parts of the start script that write files. They run last. */
  readonly steps: readonly Step[];
  readonly io: CliIo;
}

/** Runs the `build` scripts of a project and its workspace dependencies. Their output goes to standard error. */
export async function runBuilds(
  { project, local }: Installation,
  { values, allowed, steps, io }: BuildOptions,
): Promise<void> {
  const built = local.filter(({ manifest }) => Boolean(manifest.scripts['build']));
  if (built.length + steps.length === 0) return;
  const passed = chooseBuildValues(values, { allowed, framework: findFramework(project) }, io);
  // pnpm would otherwise install first if it finds node_modules outdated.
  const env = { ...io.environment, ...Object.fromEntries(passed), pnpm_config_verify_deps_before_run: 'false' };
  const path = io.environment['PATH'] ?? '';
  const preferred = findPackageManager(project);
  // npm can run the scripts of their installations too.
  const isAbsent =
    /^(?:yarn|bun)$/.test(preferred) && !path.split(delimiter).some((each) => existsSync(join(each, preferred)));
  const manager = isAbsent ? 'npm' : preferred;
  for (const { directory: cwd } of built) {
    io.writeError(`Running \`${manager} run build\` in ${cwd}\n`);
    await runBuild(manager, ['run', 'build'], { cwd, env, shell: process.platform === 'win32' }, io);
  }
  for (const { text, directory } of steps) {
    io.writeError(`Running \`${oneLine(text)}\` of the start script here, because it writes files\n`);
    const cwd = join(project.directory, directory);
    const PATH = [...ancestorsOf(cwd).map((each) => join(each, 'node_modules/.bin')), path].join(delimiter);
    await runBuild(text, [], { cwd, env: { ...env, PATH }, shell: true }, io);
  }
}

async function runBuild(
  program: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env: CliIo['environment']; readonly shell: boolean },
  io: CliIo,
): Promise<void> {
  const child = startProgram(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr]) stream.on('data', io.writeError);
  await once(child, 'close').catch((error: unknown) => {
    const advice = 'Install it, or build the project yourself and use -skip-build.';
    throw new Error(`Cannot run ${program}: ${errorMessage(error)}. ${advice}`, { cause: error });
  });
  if (child.exitCode !== 0)
    throw new Error(
      `The build failed with ${child.signalCode ?? `exit code ${child.exitCode}`}. Nothing was deployed.`,
    );
}
