import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';

/**
 * The commit of a checkout, with Nomad's suffix `+CHANGES` if its files differ from it. `bundle.mjs` takes the result from
 * `STEPPE_REVISION` instead of asking Git, so that it is part of turbo's key and a cached bundle cannot name another commit.
 * @param {string} root
 * @returns {string} empty without Git, or if `root` is not the top of a repository
 */
export function readRevision(root) {
  // In a hook of another repository, variables such as `GIT_DIR` name that one.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('GIT_')));
  /** @type {(...args: string[]) => string | undefined} */
  const git = (...args) => {
    const { status, stdout } = spawnSync('git', ['--no-optional-locks', ...args], { cwd: root, env, encoding: 'utf8' });
    return status === 0 ? stdout : undefined;
  };
  const [top, commit] = git('rev-parse', '--show-toplevel', 'HEAD')?.split('\n') ?? [];
  if (top === undefined || realpathSync(top) !== realpathSync(root)) return '';
  return git('status', '--porcelain', '--untracked-files=normal') === '' ? commit : `${commit}+CHANGES`;
}
