import { SCALING_WIRE, type ScalingPolicy } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import type { StateReads } from '@steppe/region/internal';
import { listSteps, SCALING_POLICIES } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import { ofJob } from '../shared/watch-targets.js';
import { LIST_POLICIES, READ_POLICY, type SCALING_API } from './contract.js';
import { scalingError } from './errors.js';
import { encodePolicyStub } from './schemas.js';

interface ScalingHandlersDeps {
  readonly reads: StateReads;
}

export class ScalingHandlers implements HandlersOf<typeof SCALING_API> {
  readonly #deps: ScalingHandlersDeps;

  constructor(deps: ScalingHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const { query, common } = request;
    const [jobId, type, named] = [query.get('job'), query.get('type'), namespaceOf(query)];
    const target =
      jobId === '' || named === '*'
        ? { table: SCALING_POLICIES, prefix: common.prefix }
        : ofJob({ table: SCALING_POLICIES }, { namespace: named, id: jobId });
    const read = await readRows(this.#deps.reads, request, [target]);
    const { acl } = await request.caller();
    const checks = LIST_POLICIES.map((permission) => permission.predicate(request, acl));
    const isVisible = (namespace: string): boolean =>
      named === '*' ? checks.every((isAllowed) => isAllowed(namespace)) : namespace === named;
    const page = listSteps(read.value, SCALING_POLICIES, listQuery(common), {
      where: (policy) =>
        isVisible(namespaceIn(policy)) &&
        (jobId === '' || policy.target['Job'] === jobId) &&
        (type === '' || policy.type === type),
      view: encodePolicy,
    });
    return jsonList(request, read, shownAs(page, encodePolicyStub));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const key = request.path['id'] ?? '';
    const read = await readRows(this.#deps.reads, request, [{ table: SCALING_POLICIES, key }]);
    const policy = read.value.get(SCALING_POLICIES, key);
    if (policy === undefined) throw scalingError('SCALING_POLICY_UNKNOWN');
    for (const permission of READ_POLICY) await permission.authorize(request, namespaceIn(policy));
    return json(encodePolicy(policy), readHeaders(read));
  }
}

const namespaceIn = ({ target }: ScalingPolicy): string => target['Namespace'] ?? '';

/** The target already contains the namespace. */
function encodePolicy(policy: ScalingPolicy): object {
  const { Namespace: _, ...shown } = SCALING_WIRE.encode(policy);
  return shown;
}
