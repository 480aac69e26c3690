import { onAbort, startProgram, type Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ancestorsOf, findPackageManager, messagesTo } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import type { Terms } from '../terms.js';
import type { AppCommands } from './app-commands.js';
import type { BuildCommand } from './build-choice.js';
import { chooseBuildValues, type AllowedValues } from './build-values.js';
import type { Installation } from './packages.js';

interface BuildOptions extends Session {
  readonly terms: Terms;
  /** The values of the deployment. */
  readonly values: ReadonlyMap<string, string>;
  /** The values that the build may get. */
  readonly allowed: AllowedValues;
  readonly commands: AppCommands;
  readonly environment: Environment;
}

/**
 * Builds the workspace dependencies of a project, and then the project.
 * @returns the values that were passed to the scripts, or `undefined` if no script has run
 */
export async function runBuilds(
  installation: Installation,
  { values, allowed, commands, environment, ...session }: BuildOptions,
): Promise<ReadonlyMap<string, string> | undefined> {
  const { buildSteps: steps, buildWarnings, framework } = commands;
  buildWarnings.forEach(messagesTo(session.report, 'warning'));
  const builds = listBuilds(installation, commands);
  if (builds.length + steps.length === 0) return undefined;
  const { project } = installation;
  const passed = chooseBuildValues(values, { allowed, framework }, { ...session, environment });
  // pnpm would otherwise install first if it finds node_modules outdated.
  const env = { ...environment, ...Object.fromEntries(passed), pnpm_config_verify_deps_before_run: 'false' };
  const say = messagesTo(session.report, 'notice');
  // Windows spells it `Path`, and a copy of the environment no longer ignores the case.
  const path = environment['PATH'] ?? environment['Path'] ?? '';
  const preferred = findPackageManager(project);
  // If Yarn or Bun is missing, npm is used, which can run scripts in their installations too.
  const isAbsent =
    /^(?:yarn|bun)$/.test(preferred) &&
    !path
      .split(delimiter)
      .some((each) => ['', '.exe', '.cmd'].some((ending) => existsSync(join(each, preferred + ending))));
  const manager = isAbsent ? 'npm' : preferred;
  const runLine = (line: string, cwd: string): Promise<void> => {
    const PATH = [...ancestorsOf(cwd).map((each) => join(each, 'node_modules/.bin')), path].join(delimiter);
    return runBuild(line, [], { cwd, env: { ...env, PATH }, shell: true }, session);
  };
  for (const { command, cwd } of builds) {
    const line = 'line' in command ? command.line : `${manager} run ${command.script}`;
    say(`Running \`${line}\` in ${cwd}`);
    // On Windows, package managers are batch files, which only a shell starts.
    if ('line' in command || process.platform === 'win32') await runLine(line, cwd);
    else await runBuild(manager, ['run', command.script], { cwd, env, shell: false }, session);
  }
  for (const { text, directory } of steps) {
    say(`Running \`${text}\` of the start script here, because it writes files`);
    await runLine(text, join(project.directory, directory));
  }
  return passed;
}

export const listBuilds = (
  { project, local }: Installation,
  { build }: AppCommands,
): readonly { readonly command: BuildCommand; readonly cwd: string }[] =>
  local.flatMap((each) => {
    const dependencyBuild = build !== false && Boolean(each.manifest.scripts['build']) && { script: 'build' };
    const command = each === project ? build : dependencyBuild;
    return command === undefined || command === false ? [] : [{ command, cwd: each.directory }];
  });

async function runBuild(
  program: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env: Environment; readonly shell: boolean },
  { report, signal, terms }: Pick<BuildOptions, 'report' | 'signal' | 'terms'>,
): Promise<void> {
  const child = startProgram(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes: Buffer) => report({ type: 'build-output', bytes }));
  const release = onAbort(signal, () => void child.kill());
  await once(child, 'close')
    .finally(release)
    .catch((error: unknown) => {
      const advice = `Install it, or build the project yourself and use ${terms.skipBuild}.`;
      throw appError('APP_BUILD_FAILED', `Cannot run ${program}: ${errorMessage(error)}. ${advice}`, { cause: error });
    });
  signal?.throwIfAborted();
  if (child.exitCode !== 0)
    throw appError(
      'APP_BUILD_FAILED',
      `The build failed with ${child.signalCode ?? `exit code ${child.exitCode}`}. Nothing was deployed.`,
    );
}
