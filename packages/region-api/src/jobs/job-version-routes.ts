import { JOB_WIRE } from '@steppe/domain';
import type { AnyHttpRoute, ApiRequest, Reply } from '@steppe/http';
import { inNamespace, json } from '@steppe/http';
import { FLAG, INTEGER, named, NAMESPACE, objectOf, TEXT } from '@steppe/http/schema';
import type { JobRegistry, StateReads } from '@steppe/region';
import { jobVersions, readJob } from '@steppe/region';
import { jobKey, JOBS } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { INDEX, READ_META } from '../shared/read-meta.js';
import { queryMeta, readAround } from '../shared/scheduling-reads.js';
import { jobError } from './errors.js';
import { asAuthor, withVolumeRights } from './job-author.js';
import { decodeStable, decodeTag, STABLE_REQUEST, TAG_REQUEST } from './job-requests.js';
import { jobRoute, keyOf } from './job-route.js';
import { JOB_VERSIONS } from './schemas.js';
import { comparisonOf, versionDifferences } from './version-differences.js';

export interface JobVersionRoutesDeps {
  readonly reads: () => StateReads;
  readonly jobs: () => JobRegistry;
}

const STABLE = withVolumeRights(inNamespace('submit-job', 'stable-job'));
const TAG = inNamespace('submit-job', 'tag-job-version');

const COMPARISON = {
  diffs: { ...FLAG, description: 'Whether to compare the versions.' },
  diff_tag: { ...TEXT, description: 'Tag of the version to compare all with. Default: the next older one of each.' },
  diff_version: { type: 'integer', minimum: 0, description: 'The same by number.' },
} as const;
const TAGGED = named(
  'VersionTagResponse',
  objectOf({ ...READ_META, Description: TEXT, Name: TEXT, TaggedTime: INTEGER }),
);

/** `/v1/job/:id/versions` and below, and `/v1/job/:id/stable`. */
export const jobVersionRoutes = ({ reads, jobs }: JobVersionRoutesDeps): readonly AnyHttpRoute[] => [
  jobRoute({
    path: '/v1/job/:id+/versions',
    methods: ['GET'],
    summary: 'List the stored versions of a job, the newest first.',
    describes: { query: { ...NAMESPACE, ...COMPARISON }, blocks: true, reply: JOB_VERSIONS },
    acl: inNamespace('read-job'),
    handle: async (request) => {
      const comparison = comparisonOf(request.query);
      const key = keyOf(request);
      const read = await readAround(reads(), request, { table: JOBS, key: jobKey(key) });
      const job = readJob(read.value, key);
      if (job === undefined) throw jobError('JOB_VERSIONS_NOT_FOUND');
      const { createIndex, status, version } = job;
      const versions = jobVersions(read.value, job);
      const shown = versions.map((each) =>
        JOB_WIRE.encode({ ...each, createIndex, status: each.version === version ? status : '' }),
      );
      const diffs = await versionDifferences(versions, comparison);
      return json({ Versions: shown, Diffs: diffs.length > 0 ? diffs : null, ...queryMeta(read) }, readHeaders(read));
    },
  }),
  jobRoute({
    path: '/v1/job/:id+/stable',
    methods: ['PUT', 'POST'],
    summary: 'Mark a version of a job as stable or not.',
    describes: { query: NAMESPACE, body: STABLE_REQUEST, reply: INDEX },
    acl: STABLE,
    handle: async (request) => {
      const key = keyOf(request);
      const mark = decodeStable(await request.body(), key.id);
      const { index } = await asAuthor(request, ({ authorize }) => jobs().setStable(key, { ...mark, authorize }));
      return json({ Index: index }, { 'X-Nomad-Index': `${index}` });
    },
  }),
  jobRoute({
    path: '/v1/job/:id+/versions/:tag/tag',
    methods: ['PUT', 'POST'],
    summary: 'Give a version of a job a tag.',
    describes: { query: NAMESPACE, body: TAG_REQUEST, reply: TAGGED },
    acl: TAG,
    handle: async (request) => {
      const options = { ...decodeTag(await request.body()), name: tagOf(request) };
      const { tag, index } = await jobs().tagVersion(keyOf(request), options);
      return tagWritten(index, { Name: tag.name, Description: tag.description, TaggedTime: tag.taggedTimeNs });
    },
  }),
  jobRoute({
    path: '/v1/job/:id+/versions/:tag/tag',
    methods: ['DELETE'],
    summary: 'Remove a tag from a version of a job.',
    describes: { query: NAMESPACE, reply: TAGGED },
    acl: TAG,
    handle: async (request) => {
      const { index } = await jobs().untagVersion(keyOf(request), tagOf(request));
      return tagWritten(index, { Name: '', Description: '', TaggedTime: 0 });
    },
  }),
  jobRoute({
    path: '/v1/job/:id+/tag',
    methods: ['GET', 'PUT', 'POST', 'DELETE'],
    summary: 'Refuse an incomplete path of a tag.',
    describes: { isRefused: true },
    acl: TAG,
    handle: () => {
      throw jobError('JOB_TAG_PATH_INVALID');
    },
  }),
];

const tagOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['tag'] ?? '';

const tagWritten = (index: number, tag: object): Reply =>
  json({ ...tag, Index: index, KnownLeader: false, LastContact: 0, NextToken: '' }, { 'X-Nomad-Index': `${index}` });
