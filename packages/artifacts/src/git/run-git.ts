import { captureProgram, type CaptureOptions } from '@steppe/runtime/internal';

/** Runs git in the process group of the download, which ends it too. @returns its output */
export async function runGit(args: readonly string[], options: CaptureOptions): Promise<string> {
  const { stdout, stderr, failure } = await captureProgram('git', args, options).catch((error: unknown) => {
    throw (error as NodeJS.ErrnoException).code === 'ENOENT' ? new Error('this node has no program git') : error;
  });
  if (failure !== undefined) throw new Error(`git: ${stderr.slice(-1_000) || failure}`);
  return stdout.toString();
}

/** Reads the agent's configuration of git. With `GIT_DIR`, git does not search the parent directories for a repository. */
export const readGitConfig = (directory: string, ...args: readonly string[]): Promise<string> =>
  runGit(['config', ...args], { env: { ...process.env, GIT_DIR: directory }, timeoutMs: 60_000 });
