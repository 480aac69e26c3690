import type { AclCheck, Explanation, RuleReference } from '@steppe/acl';
import {
  ACL_POLICY_WIRE,
  ACL_ROLE_WIRE,
  ACL_TOKEN_WIRE,
  computed,
  encoderOf,
  field,
  ONE_TIME_TOKEN_WIRE,
} from '@steppe/domain/internal';
import { checkArguments } from '@steppe/http/internal';
import {
  ANYTHING,
  called,
  FLAG,
  INTEGER,
  listOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  withFields,
  withoutFields,
  written,
  type JsonSchema,
  type JsonType,
  type ObjectSchema,
  type Shape,
} from '@steppe/http/schema';

const TOKEN_TYPE = { Type: oneOf('client', 'management') };

/** A token, with its secret. */
export const ACL_TOKEN = written(
  ACL_TOKEN_WIRE,
  withFields('ACLToken', {
    ...TOKEN_TYPE,
    ExpirationTTL: { ...TEXT, description: 'A duration such as `8h0m0s`; empty for none.' },
  }),
);

/** A token in lists. */
export const ACL_TOKEN_STUB = written(ACL_TOKEN_WIRE, (schema) =>
  withFields('ACLTokenListStub', TOKEN_TYPE)(withoutFields('', 'ExpirationTTL', 'SecretID')(schema)),
);

export const ACL_TOKEN_REQUEST = written(ACL_TOKEN_WIRE, (schema) =>
  withFields('ACLTokenRequest', TOKEN_TYPE, {
    AccessorID: { ...TEXT, description: 'Empty for a new token.' },
    ExpirationTTL: { type: ['string', 'integer'], description: 'A text such as `8h`, or nanoseconds.' },
    SecretID: { ...TEXT, description: 'Only for a token that is imported.' },
  })(partial(schema)),
);

export const ONE_TIME_TOKEN = written(ONE_TIME_TOKEN_WIRE);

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

export const ACL_POLICY = written(ACL_POLICY_WIRE, withFields('ACLPolicy', { RulesJSON: orNull(RULES) }));

/** A policy in lists. */
export const ACL_POLICY_STUB = written(ACL_POLICY_WIRE, withoutFields('ACLPolicyListStub', 'Rules'));

export const ACL_POLICY_REQUEST = written(ACL_POLICY_WIRE, (schema) =>
  withFields('ACLPolicyRequest', { Name: TEXT }, { Rules: { ...TEXT, description: 'HCL or JSON.' } })(partial(schema)),
);

export const ACL_ROLE = written(ACL_ROLE_WIRE);

export const ACL_ROLE_REQUEST = written(ACL_ROLE_WIRE, (schema) => {
  // A role needs a policy, so the list cannot be `null`.
  const Policies = { ...(schema.properties['Policies'] as JsonSchema), type: 'array' };
  const ID = { ...TEXT, description: 'Empty for a new role.' };
  return withFields('ACLRoleRequest', { Policies }, { ID })(called('', 'Name')(schema));
});

/** Makes all fields optional, also those of nested objects. */
export function partial({ properties }: ObjectSchema): ObjectSchema {
  const entries = Object.entries(properties).map(([name, shape]) => [name, partialShape(shape)] as const);
  return objectOf({}, Object.fromEntries(entries));
}

function partialShape(shape: Shape): Shape {
  if ('wire' in shape) return { ...shape, change: partial };
  if (shape.items !== undefined) return { ...shape, items: partialShape(shape.items) };
  return shape.anyOf === undefined ? shape : { ...shape, anyOf: shape.anyOf.map(partialShape) };
}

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

const RULE_REFERENCE = computed<RuleReference>('ACLRuleReference')({
  Block: field(TEXT, (rule) => rule.block),
  Column: field(INTEGER, (rule) => rule.column),
  Line: field(INTEGER, (rule) => rule.line),
  Policy: field(TEXT, (rule) => rule.policy),
});

type Answer = Explanation & { readonly check: AclCheck };
const ARGUMENTS: JsonType<object> = { type: 'object' };

const ANSWER = computed<Answer>()({
  Allowed: field(FLAG, (answer) => answer.allowed),
  Arguments: field(ARGUMENTS, (answer) => checkArguments(answer.check)),
  Check: field(TEXT, (answer) => answer.check.check),
  DecidedBy: field(listOf(RULE_REFERENCE), (answer) => answer.decidedBy),
  Grant: field(orNull(TEXT), (answer) => answer.grant),
  Hides: field(listOf(RULE_REFERENCE), (answer) => answer.hides),
  Missing: field(orNull(TEXT), (answer) => answer.missing),
  Obstacles: field(listOf(RULE_REFERENCE), (answer) => answer.obstacles),
  Reason: field(TEXT, (answer) => answer.reason),
});

interface Answers {
  readonly answers: readonly Answer[];
  readonly later: string | undefined;
}

export const EXPLANATION = computed<Answers>('ACLExplanation')({
  Allowed: field(FLAG, ({ answers }) => answers.every(({ allowed }) => allowed)),
  AlsoChecks: field(orNull(TEXT), ({ later }) => later),
  Checks: field(listOf(ANSWER), ({ answers }) => answers),
});
export const encodeExplanation = encoderOf(EXPLANATION);
