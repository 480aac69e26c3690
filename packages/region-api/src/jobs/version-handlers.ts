import { JOB_WIRE } from '@steppe/domain';
import type { ApiRequest, Reply, RouteHandlers } from '@steppe/http';
import { json } from '@steppe/http';
import type { JobRegistry, StateReads } from '@steppe/region';
import { jobVersions, readJob } from '@steppe/region';
import { readHeaders } from '../shared/read-headers.js';
import { queryMeta, readRows } from '../shared/scheduling-reads.js';
import { jobError } from './errors.js';
import { writeAsAuthor } from './job-author.js';
import { keyOf, STABLE_BODY, TAG_BODY } from './job-requests.js';
import { jobRow } from './job-targets.js';
import type { VERSION_ROUTES } from './version-contract.js';
import { comparisonOf, diffVersions } from './version-diffs.js';

interface VersionHandlersDeps {
  readonly reads: StateReads;
  readonly jobs: JobRegistry;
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
