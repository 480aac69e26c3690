import { defineContract, defineRoute, inNamespace } from '@steppe/http';
import { FLAG, NAMESPACE, TEXT } from '@steppe/http/schema';
import { INDEX } from '../shared/read-meta.js';
import { COMMON } from './common-contract.js';
import { jobError } from './errors.js';
import { STABLE_BODY, TAG_BODY } from './job-requests.js';
import { JOB_VERSIONS, TAGGED } from './schemas.js';
import { withVolumeChecks } from './volume-checks.js';

const STABLE = withVolumeChecks(inNamespace('submit-job', 'stable-job'));
const TAG = inNamespace('submit-job', 'tag-job-version');

const COMPARISON = {
  diffs: { ...FLAG, description: 'Whether to compare the versions.' },
  diff_tag: { ...TEXT, description: 'Tag of the version to compare all with. Default: the next older one of each.' },
  diff_version: { type: 'integer', minimum: 0, description: 'The same by number.' },
} as const;

/** `/v1/job/:id/versions` and the paths below it, and `/v1/job/:id/stable`. */
export const VERSION_ROUTES = {
  versions: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/versions',
    methods: ['GET'],
    summary: 'List the stored versions of a job, the newest first.',
    describes: { query: { ...NAMESPACE, ...COMPARISON }, blocks: true, reply: JOB_VERSIONS },
    acl: inNamespace('read-job'),
  }),
  setStable: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/stable',
    methods: ['PUT', 'POST'],
    summary: 'Mark a version of a job as stable or not.',
    body: STABLE_BODY,
    describes: { query: NAMESPACE, reply: INDEX },
    acl: STABLE,
  }),
  tag: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/versions/:tag/tag',
    methods: ['PUT', 'POST'],
    summary: 'Give a version of a job a tag.',
    body: TAG_BODY,
    describes: { query: NAMESPACE, reply: TAGGED },
    acl: TAG,
  }),
  untag: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/versions/:tag/tag',
    methods: ['DELETE'],
    summary: 'Remove a tag from a version of a job.',
    describes: { query: NAMESPACE, reply: TAGGED },
    acl: TAG,
  }),
  withoutTag: defineRoute({
    ...COMMON,
    path: '/v1/job/:id+/tag',
    methods: ['GET', 'PUT', 'POST', 'DELETE'],
    summary: 'Refuse an incomplete path of a tag.',
    describes: { isRefused: true },
    acl: TAG,
    handle: () => {
      throw jobError('JOB_TAG_PATH_INVALID');
    },
  }),
};
