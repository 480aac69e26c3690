import type { Shape } from '@steppe/http/schema';
import {
  ANYTHING,
  FLAG,
  INTEGER,
  listOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
  withoutFields,
} from '@steppe/http/schema';

const HASH: Shape = { type: ['string', 'null'], contentEncoding: 'base64' };
const TOKEN_TYPE = oneOf('client', 'management');

/** A token, with its secret. */
export const ACL_TOKEN = named(
  'ACLToken',
  objectOf({
    AccessorID: TEXT,
    CreateIndex: INTEGER,
    CreateTime: TIME,
    ExpirationTTL: { type: 'string', description: 'A duration such as `8h0m0s`; empty for none.' },
    ExpirationTime: orNull(TIME),
    Global: FLAG,
    Hash: HASH,
    ModifyIndex: INTEGER,
    Name: TEXT,
    Policies: orNull(listOf(TEXT)),
    Roles: orNull(listOf(named('ACLTokenRoleLink', objectOf({ ID: TEXT, Name: TEXT })))),
    SecretID: TEXT,
    Type: TOKEN_TYPE,
  }),
);

/** A token in lists. */
export const ACL_TOKEN_STUB = withoutFields('ACLTokenListStub', 'ExpirationTTL', 'SecretID')(ACL_TOKEN);

export const ACL_TOKEN_REQUEST = named(
  'ACLTokenRequest',
  objectOf(
    { Type: TOKEN_TYPE },
    {
      AccessorID: { type: 'string', description: 'Empty for a new token.' },
      CreateIndex: INTEGER,
      CreateTime: TIME,
      ExpirationTTL: { type: ['string', 'integer'], description: 'A text such as `8h`, or nanoseconds.' },
      ExpirationTime: orNull(TIME),
      Global: FLAG,
      Hash: HASH,
      ModifyIndex: INTEGER,
      Name: TEXT,
      Policies: orNull(listOf(TEXT)),
      Roles: orNull(listOf(objectOf({}, { ID: TEXT, Name: TEXT }))),
      SecretID: { type: 'string', description: 'Only for a token that is imported.' },
    },
  ),
);

export const ONE_TIME_TOKEN = named(
  'OneTimeToken',
  objectOf({ AccessorID: TEXT, CreateIndex: INTEGER, ExpiresAt: TIME, ModifyIndex: INTEGER, OneTimeSecretID: TEXT }),
);

const JOB_ACL = named('JobACL', objectOf({ Group: TEXT, JobID: TEXT, Namespace: TEXT, Task: TEXT }));

const LEVEL = orNull(objectOf({ Policy: TEXT }));
const CAPABILITIES = { Capabilities: orNull(listOf(TEXT)), Policy: TEXT };
const COARSE = orNull(objectOf(CAPABILITIES));
const LABELLED = { ...CAPABILITIES, Name: TEXT };

/** The rules of a policy with every shorthand expanded. */
const RULES = named(
  'ACLPolicyRules',
  objectOf({
    Agent: LEVEL,
    ExtraKeysHCL: { type: 'null' },
    HostVolumes: orNull(listOf(objectOf(LABELLED))),
    Namespaces: orNull(
      listOf(
        objectOf({
          ...LABELLED,
          Variables: orNull(
            objectOf({ Paths: listOf(objectOf({ Capabilities: orNull(listOf(TEXT)), PathSpec: TEXT })) }),
          ),
        }),
      ),
    ),
    Node: LEVEL,
    NodePools: orNull(listOf(objectOf(LABELLED))),
    Operator: COARSE,
    Plugin: LEVEL,
    Quota: LEVEL,
    Raw: TEXT,
    Sentinel: COARSE,
  }),
);

export const ACL_POLICY = named(
  'ACLPolicy',
  objectOf({
    CreateIndex: INTEGER,
    Description: TEXT,
    Hash: HASH,
    JobACL: orNull(JOB_ACL),
    ModifyIndex: INTEGER,
    Name: TEXT,
    Rules: TEXT,
    RulesJSON: orNull(RULES),
  }),
);

/** A policy in lists. */
export const ACL_POLICY_STUB = withoutFields('ACLPolicyListStub', 'Rules', 'RulesJSON')(ACL_POLICY);

export const ACL_POLICY_REQUEST = named(
  'ACLPolicyRequest',
  objectOf(
    { Name: TEXT },
    {
      CreateIndex: INTEGER,
      Description: TEXT,
      Hash: HASH,
      JobACL: orNull(objectOf({}, { Group: TEXT, JobID: TEXT, Namespace: TEXT, Task: TEXT })),
      ModifyIndex: INTEGER,
      Rules: { type: 'string', description: 'HCL or JSON.' },
    },
  ),
);

const POLICY_LINKS = listOf(named('ACLRolePolicyLink', objectOf({ Name: TEXT })));

export const ACL_ROLE = named(
  'ACLRole',
  objectOf({
    CreateIndex: INTEGER,
    Description: TEXT,
    Hash: HASH,
    ID: TEXT,
    ModifyIndex: INTEGER,
    Name: TEXT,
    Policies: orNull(POLICY_LINKS),
  }),
);

export const ACL_ROLE_REQUEST = named(
  'ACLRoleRequest',
  objectOf(
    { Name: TEXT, Policies: POLICY_LINKS },
    {
      CreateIndex: INTEGER,
      Description: TEXT,
      Hash: HASH,
      ID: { type: 'string', description: 'Empty for a new role.' },
      ModifyIndex: INTEGER,
    },
  ),
);

export const EXPLAIN_REQUEST = named(
  'ACLExplainRequest',
  objectOf(
    {},
    {
      Args: { type: 'array', items: ANYTHING, description: 'Arguments of `Check`.' },
      Check: { type: 'string', description: 'A check such as `NsOp`; or else `Path` must be given.' },
      Method: { type: 'string', description: 'Method of the request to `Path`. Default: `GET`.' },
      Path: { type: 'string', description: 'Path of the request to explain, perhaps with a query.' },
      Policies: { type: 'array', items: TEXT, description: 'Texts of the policies to check.' },
      Role: { type: 'string', description: 'Id or name of the role to check.' },
      Token: { type: 'string', description: 'Accessor of the token to check. Default: the anonymous token.' },
    },
  ),
);

const RULE_REFERENCES = listOf(
  named('ACLRuleReference', objectOf({ Block: TEXT, Column: INTEGER, Line: INTEGER, Policy: TEXT })),
);

export const EXPLANATION = named(
  'ACLExplanation',
  objectOf({
    Allowed: FLAG,
    AlsoChecks: orNull(TEXT),
    Checks: listOf(
      objectOf({
        Allowed: FLAG,
        Arguments: { type: 'object' },
        Check: TEXT,
        DecidedBy: RULE_REFERENCES,
        Grant: orNull(TEXT),
        Hides: RULE_REFERENCES,
        Missing: orNull(TEXT),
        Obstacles: RULE_REFERENCES,
        Reason: TEXT,
      }),
    ),
  }),
);
