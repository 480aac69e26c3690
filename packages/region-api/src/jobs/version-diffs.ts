import type { Job, JobDiff } from '@steppe/domain';
import { jobDiffSteps } from '@steppe/domain';
import type { Query } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { normalizeStoredJob } from '@steppe/region/internal';
import { goQuote } from '@steppe/values';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { jobError } from './errors.js';
import { versionParameter } from './job-requests.js';

/** Which versions of a job to compare. */
export interface Comparison {
  /** Whether the request asks for diffs. */
  readonly isWanted: boolean;
  /** Tag or number of the version to compare all with. Without both, each is compared with the next older one. */
  readonly tag: string;
  readonly version: number | undefined;
}

/** @throws JOB_REQUEST_INVALID */
export const comparisonOf = (query: Query): Comparison => ({
  isWanted: flagParameter(query, 'diffs'),
  tag: query.get('diff_tag'),
  version: versionParameter(query, 'diff_version'),
});

/** Yields to the event loop after this many groups. */
const GROUPS_PER_SLICE = 50;

/**
 * Compares versions of a job, of which the newest comes first.
 * @throws JOB_COMPARISON_UNKNOWN if the version to compare with does not exist
 */
export async function diffVersions(versions: readonly Job[], comparison: Comparison): Promise<readonly JobDiff[]> {
  if (!comparison.isWanted) return [];
  const reference = referenceOf(versions, comparison);
  const kept = versions.map(normalizeStoredJob);
  const pairs =
    reference === undefined
      ? kept.slice(0, -1).map((each, age) => [kept[age + 1], each] as const)
      : kept.map((each) => [normalizeStoredJob(reference), each] as const);
  const differences: JobDiff[] = [];
  for (const [before, after] of pairs) {
    differences.push(await diffPair(before, after));
    await nextTurn();
  }
  return differences;
}

function referenceOf(versions: readonly Job[], { tag, version }: Comparison): Job | undefined {
  if (tag !== '') {
    const tagged = versions.find(({ versionTag }) => versionTag?.name === tag);
    if (tagged === undefined) throw jobError('JOB_COMPARISON_UNKNOWN', `tag ${goQuote(tag)} not found`);
    return tagged;
  }
  if (version === undefined) return undefined;
  const numbered = versions.find((each) => each.version === version);
  if (numbered === undefined) throw jobError('JOB_COMPARISON_UNKNOWN', `version ${version} not found`);
  return numbered;
}

async function diffPair(before: Job | undefined, after: Job): Promise<JobDiff> {
  const steps = jobDiffSteps(before, after);
  for (let groups = 1; ; groups += 1) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (groups % GROUPS_PER_SLICE === 0) await nextTurn();
  }
}
