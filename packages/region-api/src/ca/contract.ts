import { described } from '@steppe/domain/internal';
import { apiError, defineContract, MANAGEMENT } from '@steppe/http';
import { decodeJsonObject, ONLY_LEADER_OF_REGION, RequestBody } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT } from '@steppe/http/schema';
import * as v from 'valibot';
import { defineResource } from '../resource.js';
import { CA_ERRORS } from './errors.js';
import { STAGES } from './stages.js';

const STAGE = oneOf(...STAGES);
const REPLACES = described(
  TEXT,
  'The SHA-256 digest of the CA to replace. A repeated request thus starts no second rotation.',
);

const STATUS = named(
  'CARotationStatus',
  objectOf({
    Absent: described(listOf(TEXT), 'The servers that have failed.'),
    Regions: described(listOf(TEXT), 'The federated regions.'),
    Replaces: REPLACES,
    Servers: described(listOf(TEXT), 'The servers that get the new key.'),
    Stage: described(STAGE, '`done` unless a rotation is in progress.'),
  }),
);
const PROGRESS = named(
  'CARotationProgress',
  objectOf({ CA: described(TEXT, 'The trusted CAs, in PEM.'), Stage: STAGE }),
);

const STEP = v.object({
  replaces: v.pipe(v.string(), v.regex(/^[\da-f]{64}$/)),
  stage: v.picklist(STAGES),
  days: v.nullish(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(36_500)), 3_650),
  force: v.nullish(v.boolean(), false),
});
export type RotationStep = v.InferOutput<typeof STEP>;

export const STEP_BODY = new RequestBody<RotationStep>({
  shape: named(
    'CARotationRequest',
    objectOf(
      { Replaces: REPLACES, Stage: STAGE },
      {
        Days: described(INTEGER, 'The lifetime of the new CA. Default: 3650.'),
        Force: described(FLAG, 'Go on despite failed servers and federated regions.'),
      },
    ),
  ),
  read: async (request) => {
    const result = v.safeParse(STEP, Object.fromEntries(decodeJsonObject(await request.body({ maxBytes: 4_096 }))));
    if (result.success) return result.output;
    const [issue] = result.issues;
    throw apiError('BODY_INVALID', `${v.getDotPath(issue)}: ${issue.message}`);
  },
});

const ROUTE = {
  path: '/v1/operator/ca/rotation',
  commonParameters: true,
  answeredBy: ONLY_LEADER_OF_REGION,
  acl: MANAGEMENT,
} as const;

/** The servers' part of `steppe tls ca rotate`. Specific to Steppe. */
export const CA_API = defineResource({
  name: 'ca',
  errors: CA_ERRORS,
  routes: () => ({
    readRotation: defineContract({
      ...ROUTE,
      methods: ['GET'],
      summary: 'Check that the servers can rotate their CA, and read how far they are.',
      describes: { reply: STATUS },
    }),
    advanceRotation: defineContract({
      ...ROUTE,
      methods: ['PUT', 'POST'],
      summary: 'Move the servers by at most one stage of a rotation. Renew all clients after each stage.',
      body: STEP_BODY,
      describes: { reply: PROGRESS },
    }),
  }),
});
