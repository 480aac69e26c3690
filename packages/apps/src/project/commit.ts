import type { App } from '@steppe/api';
import { captureProgram, type Environment } from '@steppe/runtime/internal';

const GIT_TIMEOUT_MS = 5_000;
/** Whoever submits a release chooses its commit, so no other text reaches Git or a message. */
const COMMIT = /^([\da-f]{7,64})(\+changes)?$/;

/** A commit of an app that the commit of a project is not known to include. */
export interface OtherCommit {
  readonly commit: string;
  /** `changed` is the same commit with changes. The repository lacks a `missing` one, and has too little history for an `unknown` one. */
  readonly relation: 'newer' | 'changed' | 'diverged' | 'missing' | 'unknown';
}

/** The function resolves with the output, or with `undefined` if Git has failed. */
const gitIn =
  (cwd: string, environment: Environment) =>
  (...args: readonly string[]): Promise<string | undefined> => {
    // A partial clone would ask its remote for a commit that it lacks.
    const env = { ...environment, GIT_NO_LAZY_FETCH: '1' };
    return captureProgram('git', ['--no-optional-locks', ...args], { cwd, env, timeoutMs: GIT_TIMEOUT_MS }).then(
      ({ stdout, code }) => (code === 0 ? stdout.toString().trim() : undefined),
      () => undefined,
    );
  };

/** The commit of a project, with `+changes` if its tracked files differ from it; empty if it is unknown. */
export async function readCommit(cwd: string, env: Environment): Promise<string> {
  const git = gitIn(cwd, env);
  const commit = await git('rev-parse', '--verify', 'HEAD');
  if (!commit) return [env['GITHUB_SHA'], env['CI_COMMIT_SHA']].find((text = '') => /^[\da-f]{7,64}$/.test(text)) ?? '';
  return (await git('status', '--porcelain', '--untracked-files=no')) ? `${commit}+changes` : commit;
}

/** The commit that serves, or is being rolled out; empty if it is unknown. */
export const currentCommit = ({ Releases }: App): string =>
  Releases.find(({ Outcome }) => Outcome === 'deployed' || Outcome === 'pending')?.Commit ?? '';

/** @returns `undefined` if the own commit includes the other, or if one of them is unknown */
export async function compareCommits(
  cwd: string,
  env: Environment,
  own: string,
  commit: string,
): Promise<OtherCommit | undefined> {
  const [, ours, ourChanges] = COMMIT.exec(own) ?? [];
  const [, theirs, theirChanges] = COMMIT.exec(commit) ?? [];
  if (ours === undefined || theirs === undefined) return undefined;
  if (ours.startsWith(theirs) || theirs.startsWith(ours))
    return theirChanges !== undefined && ourChanges === undefined ? { commit, relation: 'changed' } : undefined;
  const git = gitIn(cwd, env);
  const isAncestor = async (a: string, b: string): Promise<boolean> =>
    (await git('merge-base', '--is-ancestor', a, b)) !== undefined;
  if (await isAncestor(theirs, ours)) return undefined;
  if (await isAncestor(ours, theirs)) return { commit, relation: 'newer' };
  if ((await git('rev-parse', '--is-shallow-repository')) === 'false')
    return { commit, relation: (await git('cat-file', '-t', theirs)) === 'commit' ? 'diverged' : 'missing' };
  // Even a clone of one commit knows the names of its parents.
  const [header = ''] = (await git('cat-file', 'commit', ours))?.split('\n\n') ?? [];
  return header.includes(`\nparent ${theirs}`) ? undefined : { commit, relation: 'unknown' };
}

const RELATIONS: Readonly<Record<OtherCommit['relation'], string>> = {
  newer: 'which is newer than the commit of this deployment',
  changed: 'whose uncommitted changes this deployment may lack',
  diverged: 'which is not in the history of this deployment',
  missing: 'which this repository lacks, so it may be newer',
  unknown: 'which cannot be compared with that of this deployment without the whole history of Git',
};

export const describeCommit = ({ commit, relation }: OtherCommit): string =>
  `the commit ${commit.replace(/^([\da-f]{8})[\da-f]+/, '$1')}, ${RELATIONS[relation]}`;
