import type { App, AppRelease } from '@steppe/api';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { captureProgram, type Environment } from '@steppe/runtime/internal';
import { LINEAGE, type Lineage } from '../record/app-spec.js';

const GIT_TIMEOUT_MS = 5_000;
const MAX_ANCESTORS = 50;
const ABBREVIATED_LENGTH = 12;
/** The recorded commit is untrusted input, so only text that matches this pattern is passed to Git or printed. */
const COMMIT = /^([\da-f]{7,64})(\+changes)?$/;

/** A deployed commit that the project's commit is not known to include. */
export interface OtherCommit {
  readonly commit: string;
  /**
   * How the deployed commit relates to the project's. `changed` is the same commit with uncommitted changes. `missing`
   * means that the repository lacks the commit, and `unknown` that it has too little history to tell.
   */
  readonly relation: 'newer' | 'changed' | 'diverged' | 'missing' | 'unknown';
}

/** Returns a function that runs Git in a directory. It resolves with the output, or with `undefined` if Git fails. */
const gitIn =
  (cwd: string, environment: Environment) =>
  (...args: readonly string[]): Promise<string | undefined> => {
    // Without this variable, a partial clone would fetch a missing commit from its remote.
    const env = { ...environment, GIT_NO_LAZY_FETCH: '1' };
    return captureProgram('git', ['--no-optional-locks', ...args], { cwd, env, timeoutMs: GIT_TIMEOUT_MS }).then(
      ({ stdout, code }) => (code === 0 ? stdout.toString().trim() : undefined),
      () => undefined,
    );
  };

/**
 * Reads the commit of a project, with `+changes` if its tracked files differ from it. The result is empty if the commit
 * is unknown.
 */
export async function readCommit(cwd: string, env: Environment): Promise<string> {
  const git = gitIn(cwd, env);
  const commit = await git('rev-parse', '--verify', 'HEAD');
  if (!commit) return [env['GITHUB_SHA'], env['CI_COMMIT_SHA']].find((text = '') => /^[\da-f]{7,64}$/.test(text)) ?? '';
  return (await git('status', '--porcelain', '--untracked-files=no')) ? `${commit}+changes` : commit;
}

/** Reads the time and the nearest ancestors of the project's commit. Returns `undefined` outside of a repository. */
export async function readLineage(cwd: string, env: Environment): Promise<Lineage | undefined> {
  const git = gitIn(cwd, env);
  // The parents are read from the commit object, because even a shallow clone of one commit has them there.
  const [header = ''] = (await git('cat-file', 'commit', 'HEAD'))?.split('\n\n') ?? [];
  const lines = header.split('\n').map((line) => line.split(' '));
  const time = Number(lines.find(([field]) => field === 'committer')?.at(-2));
  if (Number.isNaN(time)) return undefined;
  const parents = lines.flatMap(([field, name = '']) => (field === 'parent' ? name : []));
  const others = (await git('rev-list', '--skip=1', `--max-count=${MAX_ANCESTORS}`, 'HEAD', '--'))?.split('\n') ?? [];
  return { time, ancestors: [...new Set([...parents, ...others].filter(Boolean).map(abbreviate))] };
}

const abbreviate = (commit: string): string => commit.slice(0, ABBREVIATED_LENGTH);

const currentRelease = ({ Releases }: App): AppRelease | undefined =>
  Releases.find(({ Outcome }) => Outcome === 'deployed' || Outcome === 'pending');

/** Returns the commit that is serving or being rolled out, or an empty string if it is unknown. */
export const currentCommit = (record: App): string => currentRelease(record)?.Commit ?? '';

/** The project's commit, and its lineage if there is a repository. */
export interface OwnCommit {
  readonly commit: string;
  readonly lineage: Lineage | undefined;
}

/**
 * Compares the project's commit with the deployed one.
 * @returns `undefined` if the project's commit includes the deployed one, or if either is unknown
 */
export async function compareCommits(
  cwd: string,
  env: Environment,
  own: OwnCommit,
  record: App,
): Promise<OtherCommit | undefined> {
  const commit = currentCommit(record);
  const [, ours, ourChanges] = COMMIT.exec(own.commit) ?? [];
  const [, theirs, theirChanges] = COMMIT.exec(commit) ?? [];
  if (ours === undefined || theirs === undefined) return undefined;
  if (ours.startsWith(theirs) || theirs.startsWith(ours))
    return theirChanges !== undefined && ourChanges === undefined ? { commit, relation: 'changed' } : undefined;
  const git = gitIn(cwd, env);
  const isAncestor = async (a: string, b: string): Promise<boolean> =>
    (await git('merge-base', '--is-ancestor', a, b)) !== undefined;
  if (own.lineage?.ancestors.includes(abbreviate(theirs)) === true || (await isAncestor(theirs, ours)))
    return undefined;
  if (await isAncestor(ours, theirs)) return { commit, relation: 'newer' };
  const hasFullHistory = (await git('rev-parse', '--is-shallow-repository')) === 'false';
  if (hasFullHistory && (await git('cat-file', '-t', theirs)) === 'commit') return { commit, relation: 'diverged' };
  if (isRecordedAsOlder(record, [ours, theirs], own.lineage)) return { commit, relation: 'newer' };
  return { commit, relation: hasFullHistory ? 'missing' : 'unknown' };
}

/**
 * Whether the app's record shows that our commit is older than the deployed one. This decides if Git cannot, as in a
 * stale or shallow clone. Rebased commits get a later commit time, so they do not count as older.
 */
function isRecordedAsOlder(record: App, [ours, theirs]: readonly [string, string], own: Lineage | undefined): boolean {
  const other = tryDecodeValue(LINEAGE, currentRelease(record)?.Spec?.['lineage']);
  if (other?.ancestors.includes(abbreviate(ours)) === true) return true;
  if (own !== undefined && other !== undefined && own.time !== other.time) return own.time < other.time;
  const firstOf = (commit: string): number => record.Releases.findLastIndex(({ Commit }) => Commit.startsWith(commit));
  return firstOf(ours) > firstOf(theirs);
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
