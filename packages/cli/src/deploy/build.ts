import { startProgram } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import type { CliIo } from '../shared/cli-io.js';
import { findPackageManager, type Installation } from './packages.js';

/** Runs the `build` scripts of a project and its workspace dependencies. Their output goes to standard error. */
export async function runBuilds({ project, local }: Installation, io: CliIo): Promise<void> {
  const manager = findPackageManager(project);
  // pnpm would otherwise install first if it finds node_modules outdated.
  const env = { ...io.environment, pnpm_config_verify_deps_before_run: 'false' };
  for (const { directory: cwd } of local.filter(({ manifest }) => Boolean(manifest.scripts['build']))) {
    io.writeError(`Running \`${manager} run build\` in ${cwd}\n`);
    const shell = process.platform === 'win32';
    const child = startProgram(manager, ['run', 'build'], { cwd, env, shell, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', io.writeError);
    await once(child, 'close').catch((error: unknown) => {
      const advice = 'Install it, or build the project yourself and use -skip-build.';
      throw new Error(`Cannot run ${manager}: ${errorMessage(error)}. ${advice}`, { cause: error });
    });
    if (child.exitCode !== 0)
      throw new Error(
        `The build failed with ${child.signalCode ?? `exit code ${child.exitCode}`}. Nothing was deployed.`,
      );
  }
}
