import { defineContract, inNamespace, LEADER_OF_REGION, type Query } from '@steppe/http';
import { inRequestedNamespace, ONLY_LEADER_OF_REGION, RequestBody } from '@steppe/http/internal';
import { INTEGER, listOf, named, NAMESPACE, objectOf, PREFIX, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { READ_JOBS } from '../shared/permissions.js';
import { UPLOAD_ERRORS, uploadError } from './errors.js';

const CONTENT = { media: 'application/octet-stream' };
/** The registry enforces the announced size. */
export const UPLOAD_BODY = new RequestBody({
  shape: CONTENT,
  read: async (request) => request.bodyStream({ maxBytes: Infinity }),
});

const FIELDS = { Digest: TEXT, Namespace: TEXT, Size: INTEGER };
const UPLOAD = named('Upload', objectOf(FIELDS));
const UPLOAD_STUB = named('UploadStub', objectOf({ ...FIELDS, Jobs: listOf(TEXT) }));

const ONE_UPLOAD = {
  path: '/v1/upload/:digest',
  commonParameters: true,
  answeredBy: ONLY_LEADER_OF_REGION,
  acl: inNamespace('submit-job'),
} as const;
const WRITE = {
  ...ONE_UPLOAD,
  methods: ['PUT', 'POST'],
  describes: { query: { ...NAMESPACE, size: { ...INTEGER, description: 'Its size in bytes.' } }, reply: UPLOAD },
  parameters: (query: Query) => ({ size: decodeSize(query) }),
} as const;

/** The files that jobs carry. Specific to Steppe. */
export const UPLOADS_API = defineResource({
  name: 'uploads',
  errors: UPLOAD_ERRORS,
  routes: () => ({
    list: defineContract({
      path: '/v1/uploads',
      methods: ['GET'],
      summary: 'List uploads, with the jobs that name them.',
      describes: { query: { ...NAMESPACE, ...PREFIX }, blocks: true, reply: listOf(UPLOAD_STUB) },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: inRequestedNamespace(READ_JOBS),
    }),
    store: defineContract({ ...WRITE, summary: 'Store an upload on a majority of the servers.', body: UPLOAD_BODY }),
    renew: defineContract({
      ...WRITE,
      path: '/v1/upload/:digest/renew',
      summary: 'Keep an upload for a job that follows; 404 if it must be stored first.',
    }),
    read: defineContract({
      ...ONE_UPLOAD,
      methods: ['GET'],
      summary: 'Download the content of an upload.',
      describes: { query: NAMESPACE, reply: CONTENT },
      answeredBy: LEADER_OF_REGION,
      revealsSecrets: true,
    }),
    delete: defineContract({
      ...ONE_UPLOAD,
      methods: ['DELETE'],
      summary: 'Delete an upload that no job version names.',
      describes: { query: NAMESPACE },
    }),
  }),
});

function decodeSize(query: Query): number {
  if (!/^\d{1,15}$/.test(query.get('size'))) throw uploadError('UPLOAD_SIZE_INVALID');
  return Number(query.get('size'));
}
