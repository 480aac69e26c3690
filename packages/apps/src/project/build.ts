import { onAbort, startProgram, type Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { appError } from '../errors.js';
import { messagesTo, type Session } from '../events.js';
import { chooseBuildValues } from './build-values.js';
import { findFramework } from './frameworks.js';
import { ancestorsOf, findPackageManager, type Installation } from './packages.js';
import type { Step } from './start-script.js';

interface BuildOptions extends Session {
  /** The values of the deployment. */
  readonly values: ReadonlyMap<string, string>;
  /** Those of them that the build may get. */
  readonly allowed: readonly string[];
  /** Parts of the start script that write files. They run last. */
  readonly steps: readonly Step[];
  readonly environment: Environment;
}

/** Runs the `build` scripts of a project and its workspace dependencies. */
export async function runBuilds(
  { project, local }: Installation,
  { values, allowed, steps, environment, ...session }: BuildOptions,
): Promise<void> {
  const built = local.filter(({ manifest }) => Boolean(manifest.scripts['build']));
  if (built.length + steps.length === 0) return;
  const passed = chooseBuildValues(values, { allowed, framework: findFramework(project) }, { ...session, environment });
  // pnpm would otherwise install first if it finds node_modules outdated.
  const env = { ...environment, ...Object.fromEntries(passed), pnpm_config_verify_deps_before_run: 'false' };
  const say = messagesTo(session.report, 'notice');
  const path = environment['PATH'] ?? '';
  const preferred = findPackageManager(project);
  // npm can run the scripts of their installations too.
  const isAbsent =
    /^(?:yarn|bun)$/.test(preferred) && !path.split(delimiter).some((each) => existsSync(join(each, preferred)));
  const manager = isAbsent ? 'npm' : preferred;
  for (const { directory: cwd } of built) {
    say(`Running \`${manager} run build\` in ${cwd}`);
    await runBuild(manager, ['run', 'build'], { cwd, env, shell: process.platform === 'win32' }, session);
  }
  for (const { text, directory } of steps) {
    say(`Running \`${text}\` of the start script here, because it writes files`);
    const cwd = join(project.directory, directory);
    const PATH = [...ancestorsOf(cwd).map((each) => join(each, 'node_modules/.bin')), path].join(delimiter);
    await runBuild(text, [], { cwd, env: { ...env, PATH }, shell: true }, session);
  }
}

async function runBuild(
  program: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env: Environment; readonly shell: boolean },
  { report, signal }: Session,
): Promise<void> {
  const child = startProgram(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes: Buffer) => report({ type: 'build-output', bytes }));
  const release = onAbort(signal, () => void child.kill());
  await once(child, 'close')
    .finally(release)
    .catch((error: unknown) => {
      const advice = 'Install it, or build the project yourself and use -skip-build.';
      throw appError('APP_BUILD_FAILED', `Cannot run ${program}: ${errorMessage(error)}. ${advice}`, { cause: error });
    });
  signal?.throwIfAborted();
  if (child.exitCode !== 0)
    throw appError(
      'APP_BUILD_FAILED',
      `The build failed with ${child.signalCode ?? `exit code ${child.exitCode}`}. Nothing was deployed.`,
    );
}
