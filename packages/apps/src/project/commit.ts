import { captureProgram, type Environment } from '@steppe/runtime/internal';

const GIT_TIMEOUT_MS = 5_000;

/** The commit of a project, with `+changes` if its tracked files differ from it; empty if it is unknown. */
export async function readCommit(cwd: string, env: Environment): Promise<string> {
  const git = (...args: readonly string[]): Promise<string> =>
    captureProgram('git', ['--no-optional-locks', ...args], { cwd, env, timeoutMs: GIT_TIMEOUT_MS }).then(
      ({ stdout, code }) => (code === 0 ? stdout.toString().trim() : ''),
      () => '',
    );
  const commit = await git('rev-parse', '--verify', 'HEAD');
  if (commit === '')
    return [env['GITHUB_SHA'], env['CI_COMMIT_SHA']].find((text = '') => /^[\da-f]{7,64}$/.test(text)) ?? '';
  return (await git('status', '--porcelain', '--untracked-files=no')) === '' ? commit : `${commit}+changes`;
}
