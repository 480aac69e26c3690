import {
  EXPOSURE_KINDS,
  computed,
  described,
  encoderOf,
  field,
  NODE_JSON,
  NODE_STUB_JSON,
} from '@steppe/domain/internal';
import {
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
  type JsonSchema,
} from '@steppe/http/schema';
import type { NodeChange } from '@steppe/region';
import type { EvictionReport } from '@steppe/region/internal';
import type { Exposure } from '@steppe/state/internal';

export const NODE_STUB: JsonSchema = NODE_STUB_JSON;
export const NODE: JsonSchema = NODE_JSON;

export const ALLOCATION_COUNT = objectOf({
  ClientStatus: TEXT,
  Count: INTEGER,
  DuringDrain: { ...INTEGER, description: 'How many of them have changed since the current drain began.' },
  JobType: TEXT,
});

export const NODE_COUNT = named(
  'NodeCount',
  objectOf({
    Count: INTEGER,
    Status: {
      ...oneOf('down', 'disconnected', 'initializing', 'draining', 'ineligible', 'unhealthy', 'ready'),
      description:
        'The first of these that applies. An `unhealthy` node has an unhealthy driver or disk pressure, or is `Unheard`.',
    },
  }),
);

/** The reply to every change of a node. */
export const NODE_CHANGED = computed<NodeChange>('NodeChange')({
  EvalCreateIndex: field(INTEGER, ({ index, value }) => (value.length === 0 ? 0 : index)),
  EvalIDs: field(orNull(listOf(TEXT)), ({ value }) => (value.length === 0 ? null : value.map(({ id }) => id))),
  Index: field(INTEGER, ({ index }) => index),
  NodeModifyIndex: field(INTEGER, ({ index }) => index),
});
export const encodeNodeChange = encoderOf(NODE_CHANGED);

const EXPOSURE = computed<Exposure>('NodeExposure')({
  Kind: field(oneOf(...EXPOSURE_KINDS), ({ kind }) => kind),
  Name: field(TEXT, ({ name }) => name),
  Namespace: field(TEXT, ({ namespace }) => namespace),
});

interface ShownEviction extends EvictionReport {
  readonly hiddenExposures: number;
  readonly hasAcls: boolean;
  readonly isStrict: boolean;
}

export const NODE_EVICTION = computed<ShownEviction>('NodeEviction')({
  ACLEnabled: field(FLAG, (each) => each.hasAcls),
  AdmissionKnown: field(
    described(FLAG, 'If not, all join tokens that could have admitted the node are revoked.'),
    (each) => each.isAdmissionKnown,
  ),
  Certificate: field(oneOf('revoked', 'shared', 'server', 'unknown'), (each) => each.certificate),
  CertificateSharedWith: field(listOf(TEXT), (each) => each.sharedWith),
  EvictTime: field(TIME, (each) => each.evictedAtMs),
  Exposures: field(listOf(EXPOSURE), (each) => each.exposures),
  HiddenExposures: field(described(INTEGER, 'Those that the caller may not see.'), (each) => each.hiddenExposures),
  Name: field(TEXT, (each) => each.name),
  NodeID: field(TEXT, (each) => each.nodeId),
  OmittedExposures: field(described(INTEGER, 'Those beyond the size limit.'), (each) => each.omittedExposures),
  RevokedJoinTokens: field(listOf(TEXT), (each) => each.revokedJoinTokenIds),
  StrictIntroductions: field(FLAG, (each) => each.isStrict),
});
export const encodeNodeEviction = encoderOf(NODE_EVICTION);

export const ELIGIBILITY_REQUEST = named(
  'NodeEligibilityRequest',
  objectOf({ Eligibility: oneOf('eligible', 'ineligible') }, { NodeID: TEXT }),
);

export const DRAIN_REQUEST = named(
  'NodeDrainRequest',
  objectOf(
    {},
    {
      DrainSpec: orNull(
        objectOf(
          {},
          {
            Deadline: {
              type: ['integer', 'string'],
              description: 'Nanoseconds, or a text such as `1h`. 0: no limit. Negative: at once.',
            },
            IgnoreSystemJobs: FLAG,
          },
        ),
      ),
      KeepDeadline: { ...FLAG, description: 'A drain that is under way keeps its deadline. Specific to Steppe.' },
      MarkEligible: FLAG,
      Meta: orNull(mapOf(TEXT)),
      NodeID: TEXT,
    },
  ),
);

export const INTRODUCTION_REQUEST = named(
  'ClientIntroductionTokenRequest',
  objectOf(
    {},
    {
      NodeName: { ...TEXT, description: 'Default: any name.' },
      NodePool: { ...TEXT, description: 'Default: `default`.' },
      TTL: {
        type: ['integer', 'string'],
        description: 'Nanoseconds, or a text such as `10m`. The servers have a default and a maximum.',
      },
    },
  ),
);

export const INTRODUCTION_TOKEN = named('ClientIntroductionTokenResponse', objectOf({ JWT: TEXT }));
