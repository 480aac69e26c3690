import { setImmediate as nextTurn } from 'node:timers/promises';
import { JOB_WIRE, type Job, type JobDiff } from '@steppe/domain';
import { jobDiffSteps } from '@steppe/domain/internal';
import { json, type ApiRequest, type Query, type Reply, type RouteHandlers } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { readJob, type JobRegistry } from '@steppe/region';
import { jobVersions, normalizeStoredJob, type StateReads } from '@steppe/region/internal';
import { goQuote } from '@steppe/values';
import { readHeaders } from '../shared/read-headers.js';
import { queryMeta, readRows } from '../shared/scheduling-reads.js';
import { jobError } from './errors.js';
import { writeAsAuthor } from './job-author.js';
import { keyOf, STABLE_BODY, TAG_BODY, versionParameter } from './job-requests.js';
import { jobRow } from './job-targets.js';
import type { VERSION_ROUTES } from './version-contract.js';

/** Yields to the event loop after this many groups. */
const GROUPS_PER_SLICE = 50;

interface VersionHandlersDeps {
  readonly reads: StateReads;
  readonly jobs: JobRegistry;
}

/** Which versions of a job to compare. */
interface Comparison {
  /** Whether the request asks for diffs. */
  readonly isWanted: boolean;
  /** Tag or number of the version to compare all with. Without both, each is compared with the next older one. */
  readonly tag: string;
  readonly version: number | undefined;
}

export const versionHandlers = ({ reads, jobs }: VersionHandlersDeps): RouteHandlers<typeof VERSION_ROUTES> => ({
  versions: async (request) => {
    const comparison = comparisonOf(request.query);
    const key = keyOf(request);
    const read = await readRows(reads, request, [jobRow(key)]);
    const job = readJob(read.value, key);
    if (job === undefined) throw jobError('JOB_VERSIONS_NOT_FOUND');
    const { createIndex, status, version } = job;
    const versions = jobVersions(read.value, job);
    const shown = versions.map((each) =>
      JOB_WIRE.encode({ ...each, createIndex, status: each.version === version ? status : '' }),
    );
    const diffs = await diffVersions(versions, comparison);
    return json({ Versions: shown, Diffs: diffs.length > 0 ? diffs : null, ...queryMeta(read) }, readHeaders(read));
  },

  setStable: async (request) => {
    const key = keyOf(request);
    const mark = await STABLE_BODY.read(request);
    const { index } = await writeAsAuthor(request, ({ authorize }) => jobs.setStable(key, { ...mark, authorize }));
    return json({ Index: index }, { 'X-Nomad-Index': `${index}` });
  },

  tag: async (request) => {
    const options = { ...(await TAG_BODY.read(request)), name: tagOf(request) };
    const { tag, index } = await jobs.tagVersion(keyOf(request), options);
    return tagWritten(index, { Name: tag.name, Description: tag.description, TaggedTime: tag.taggedTimeNs });
  },

  untag: async (request) => {
    const { index } = await jobs.untagVersion(keyOf(request), tagOf(request));
    return tagWritten(index, { Name: '', Description: '', TaggedTime: 0 });
  },
});

const tagOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['tag'] ?? '';

const tagWritten = (index: number, tag: object): Reply =>
  json({ ...tag, Index: index, KnownLeader: false, LastContact: 0, NextToken: '' }, { 'X-Nomad-Index': `${index}` });

/** @throws JOB_REQUEST_INVALID */
const comparisonOf = (query: Query): Comparison => ({
  isWanted: flagParameter(query, 'diffs'),
  tag: query.get('diff_tag'),
  version: versionParameter(query, 'diff_version'),
});

/**
 * Compares versions of a job, of which the newest comes first.
 * @throws JOB_COMPARISON_UNKNOWN if the version to compare with does not exist
 */
async function diffVersions(versions: readonly Job[], comparison: Comparison): Promise<readonly JobDiff[]> {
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
