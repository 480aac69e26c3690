import type { AclCheck } from '@steppe/acl';
import type { ScalingPolicy } from '@steppe/domain';
import { SCALING_WIRE } from '@steppe/domain';
import type { AclRule, ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { anyOf, defineRoute, json, LEADER_OF_REGION, namespaceOf } from '@steppe/http';
import {
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  NAMESPACE,
  objectOf,
  TEXT,
  withoutFields,
  written,
} from '@steppe/http/schema';
import type { StateReads } from '@steppe/region';
import { readList, SCALING_POLICIES } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readAround, readTables } from '../shared/scheduling-reads.js';
import { scalingError } from './errors.js';

const LIST = 'list-scaling-policies';
const READ = 'read-scaling-policy';
/** Nomad accepts these two together instead of the capability for scaling policies. */
const INSTEAD = ['list-jobs', 'read-job'];

/** The checks that a caller must pass to use a capability for scaling policies in a namespace. */
const checksFor = (namespace: string, capability: string): readonly AclCheck[] =>
  INSTEAD.map((other) => anyOf(namespace, [capability, other]));

const ruleFor = (capability: string): AclRule => ({
  requires: INSTEAD.map((other) => ({
    label: `NsOpAnyOf(namespace, ${capability}, ${other})`,
    of: ({ query }) => anyOf(namespaceOf(query), [capability, other]),
  })),
  tokenErrors: 'plain',
});

/** Unlike the policy in a job, it does not repeat the namespace of its target. */
const POLICY = written(SCALING_WIRE, withoutFields('JobScalingPolicy', 'Namespace'));
const POLICY_STUB = named(
  'ScalingPolicyListStub',
  objectOf({
    CreateIndex: INTEGER,
    Enabled: FLAG,
    ID: TEXT,
    ModifyIndex: INTEGER,
    Target: mapOf(TEXT),
    Type: TEXT,
  }),
);

/** `/v1/scaling/policies` and `/v1/scaling/policy/:id`, for autoscalers. */
export class ScalingRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #reads: () => StateReads;

  constructor(reads: () => StateReads) {
    this.#reads = reads;
    const common = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/scaling/policies',
        summary: 'List the scaling policies of jobs.',
        describes: {
          query: { ...NAMESPACE, job: TEXT, type: TEXT },
          blocks: true,
          isPaged: true,
          reply: listOf(POLICY_STUB),
        },
        acl: ruleFor(LIST),
        handle: (request) => this.#list(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/scaling/policy/:id',
        summary: 'Read a scaling policy.',
        describes: { query: NAMESPACE, blocks: true, reply: POLICY },
        acl: ruleFor(READ),
        handle: async (request) => {
          const key = request.path['id'] ?? '';
          const read = await readAround(reads(), request, { table: SCALING_POLICIES, key });
          const policy = read.value.get(SCALING_POLICIES, key);
          if (policy === undefined) throw scalingError('SCALING_POLICY_UNKNOWN');
          for (const check of checksFor(namespaceIn(policy), READ)) await request.demand(check);
          return json(encodePolicy(policy), readHeaders(read));
        },
      }),
    ];
  }

  async #list(request: ApiRequest): Promise<Reply> {
    const read = await readTables(this.#reads(), request, [SCALING_POLICIES]);
    const { query, common } = request;
    const [jobId, type, named] = [query.get('job'), query.get('type'), namespaceOf(query)];
    const { acl } = await request.caller();
    const mayUse = (namespace: string, capability: string): boolean =>
      acl.allowNamespaceOperation(namespace, capability);
    const isVisible = (namespace: string): boolean =>
      named === '*' ? mayUse(namespace, LIST) || INSTEAD.every((each) => mayUse(namespace, each)) : namespace === named;
    const { rows, nextToken } = readList(read.value, SCALING_POLICIES, listQuery(common), {
      where: (policy) =>
        isVisible(namespaceIn(policy)) &&
        (jobId === '' || policy.target['Job'] === jobId) &&
        (type === '' || policy.type === type),
      view: encodePolicy,
    });
    return json(rows.map(encodeStub), readHeaders(read, nextToken));
  }
}

const namespaceIn = ({ target }: ScalingPolicy): string => target['Namespace'] ?? '';

/** The target already contains the namespace. */
function encodePolicy(policy: ScalingPolicy): object {
  const { Namespace: _, ...shown } = SCALING_WIRE.encode(policy);
  return shown;
}

const encodeStub = ({ id, enabled, type, target, createIndex, modifyIndex }: ScalingPolicy) => ({
  ID: id,
  Enabled: enabled,
  Type: type,
  Target: target,
  CreateIndex: createIndex,
  ModifyIndex: modifyIndex,
});
