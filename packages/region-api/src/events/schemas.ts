import { JOB_WIRE, NODE_POOL_WIRE } from '@steppe/domain';
import { FLAG, INTEGER, listOf, named, objectOf, oneOf, orNull, TEXT, written } from '@steppe/http/schema';
import { ACL_POLICY, ACL_ROLE, ACL_TOKEN_STUB } from '../acl/schemas.js';
import { ALLOCATION } from '../allocations/schemas.js';
import { AUTH_METHOD, BINDING_RULE } from '../auth-methods/schemas.js';
import { CSI_PLUGIN, CSI_VOLUME } from '../csi/schemas.js';
import { DEPLOYMENT } from '../deployments/schemas.js';
import { EVALUATION } from '../evaluations/schemas.js';
import { NODE } from '../nodes/schemas.js';
import { SERVICE } from '../services/schemas.js';
import { VARIABLE_METADATA } from '../variables/schemas.js';
import { VOLUME } from '../volumes/schemas.js';

/** The changed object, below the name of its topic. */
const PAYLOAD = named(
  'EventPayload',
  objectOf(
    {},
    {
      ACLBindingRule: BINDING_RULE,
      ACLPolicy: ACL_POLICY,
      ACLRole: ACL_ROLE,
      ACLToken: ACL_TOKEN_STUB,
      Allocation: ALLOCATION,
      AuthMethod: AUTH_METHOD,
      Deleted: { ...FLAG, description: 'Whether the job or variable was deleted.' },
      Deployment: DEPLOYMENT,
      Evaluation: EVALUATION,
      Job: written(JOB_WIRE),
      Metadata: VARIABLE_METADATA,
      Node: NODE,
      NodePool: written(NODE_POOL_WIRE),
      Plugin: CSI_PLUGIN,
      Service: SERVICE,
      Volume: { anyOf: [VOLUME, CSI_VOLUME] },
    },
  ),
);

const EVENT = named(
  'Event',
  objectOf({
    FilterKeys: orNull(listOf(TEXT)),
    Index: INTEGER,
    Key: TEXT,
    Namespace: TEXT,
    Payload: PAYLOAD,
    Topic: oneOf(
      'Job',
      'Evaluation',
      'Allocation',
      'Deployment',
      'Node',
      'NodePool',
      'HostVolume',
      'CSIVolume',
      'CSIPlugin',
      'Service',
      'Variable',
      'ACLPolicy',
      'ACLRole',
      'ACLToken',
      'ACLAuthMethod',
      'ACLBindingRule',
    ),
    Type: TEXT,
  }),
);

/** The changes of one write. An empty object tells that the stream is still open. */
export const EVENTS = named('Events', objectOf({}, { Events: listOf(EVENT), Gap: FLAG, Index: INTEGER }));
