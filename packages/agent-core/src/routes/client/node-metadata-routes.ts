import type { ClientRuntime } from '@steppe/client';
import { apiError, defineRoute, json, type AnyHttpRoute, type Reply } from '@steppe/http';
import { decodedBody, decodeJsonObject, NODE_READ, NODE_WRITE } from '@steppe/http/internal';
import { redactEnvironment } from '../../host/environment-redaction.js';
import { NODE_METADATA, NODE_METADATA_REQUEST } from '../schemas/node-usage.js';
import { NODE_ID, parameters, TARGET_NODE, TARGET_NODE_IN_BODY } from './node-target.js';

const CHANGES_BODY = decodedBody(NODE_METADATA_REQUEST, decodeChanges);

const COMMON = { path: '/v1/client/metadata', cors: true, commonParameters: true, parameters } as const;

/** `/v1/client/metadata`. */
export const nodeMetadataRoutes = (requireClient: () => ClientRuntime): readonly AnyHttpRoute[] => [
  defineRoute({
    ...COMMON,
    methods: ['GET'],
    confidential: true,
    summary: 'Read the metadata of a node.',
    describes: { query: NODE_ID, reply: NODE_METADATA },
    acl: NODE_READ,
    answeredBy: TARGET_NODE,
    handle: async () => metadataReply(requireClient()),
  }),
  defineRoute({
    ...COMMON,
    methods: ['POST'],
    summary: 'Set or unset keys in the metadata of a running node.',
    body: CHANGES_BODY,
    describes: { query: NODE_ID, reply: NODE_METADATA },
    acl: NODE_WRITE,
    answeredBy: TARGET_NODE_IN_BODY,
    handle: async (request) => {
      const client = requireClient();
      await client.applyMetadata(await CHANGES_BODY.read(request));
      return metadataReply(client);
    },
  }),
  defineRoute({
    ...COMMON,
    methods: ['PUT'],
    summary: 'Refuse the method, as Nomad does: use POST.',
    describes: { isRefused: true },
    acl: NODE_WRITE,
    handle: () => {
      throw apiError('INVALID_METHOD');
    },
  }),
];

function decodeChanges(body: Buffer): Readonly<Record<string, string | null>> {
  const meta = decodeJsonObject(body).get('meta') ?? {};
  if (typeof meta !== 'object' || Array.isArray(meta)) throw apiError('BODY_INVALID', 'Meta must be an object');
  const entries = Object.entries(meta);
  const isChange = (entry: [string, unknown]): entry is [string, string | null] =>
    entry[1] === null || typeof entry[1] === 'string';
  if (!entries.every(isChange)) throw apiError('BODY_INVALID', 'the values of Meta must be strings or null');
  return Object.fromEntries(entries);
}

function metadataReply(client: ClientRuntime): Reply {
  const configured = redactEnvironment(client.metadata());
  const dynamic = client.dynamicMetadata();
  const effective = Object.entries({ ...configured, ...dynamic }).filter(([, value]) => value !== null);
  return json({ Dynamic: dynamic, Meta: Object.fromEntries(effective), Static: configured });
}
