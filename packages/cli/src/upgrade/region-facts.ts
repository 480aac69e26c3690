import type { ApiClient, JobListStub, Node, RequestOptions } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { hasSandbox, unlessWithoutAcl } from '@steppe/apps/internal';
import { NAMESPACE_WIRE, type Namespace } from '@steppe/domain';
import { INGRESS_JOB, privatePortsProblem } from '@steppe/domain/internal';
import { mapLimit } from '@steppe/runtime/internal';

/** The facts about a region that the notes about jobs need, as far as the token may read them. */
export interface RegionFacts {
  /** The attributes of the nodes that are not down, with `node.name` and `meta.KEY`; `undefined` if the token may not read them. */
  readonly nodes: readonly Readonly<Record<string, string>>[] | undefined;
  /** The names of the nodes whose configurations are checked too. */
  readonly ownNodes: readonly string[];
  readonly jobs: readonly Pick<JobListStub, 'ID' | 'Namespace'>[];
  /** The names of the ACL policies. */
  readonly policies: readonly string[];
  readonly namespaces: readonly Namespace[];
  /** The namespaces that the ingress serves. */
  readonly served: readonly string[];
  /** Whether the ingress runs on a node without the sandbox, which its controller needs. */
  readonly ingressLacksSandbox: boolean;
  /** The jobs, as `NAMESPACE/ID`, that have non-loopback ports on a node that cannot close private ports. */
  readonly unfiltered: ReadonlySet<string>;
  /** The kinds of objects that the token may not read. Their lists are empty here. */
  readonly unreadable: readonly string[];
}

export const PARALLEL_REQUESTS = 8;
/** The reasons why a node of 0.6.0 cannot close ports that an upgrade does not fix. It may fix an error of nft. */
const PERMANENT_PROBLEMS = /does not run|is not installed|lacks the fingerprinter/;

const prefixed = (meta: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(meta).map(([key, value]) => [`meta.${key}`, value]));

export async function readRegionFacts(
  client: ApiClient,
  options: RequestOptions | undefined,
): Promise<Omit<RegionFacts, 'jobs' | 'ownNodes'>> {
  const unreadable = new Set<string>();
  const ifReadable = async <T>(kind: string, reply: Promise<T>): Promise<T | undefined> => {
    const allowed = await unlessDenied(unlessMissing(reply).then((value) => ({ value })));
    if (allowed === undefined) unreadable.add(kind);
    return allowed?.value;
  };
  const stubs = await ifReadable('nodes', client.get('/v1/nodes', {}, options));
  const ids = (stubs ?? []).flatMap(({ ID, Status }) => (Status === 'down' ? [] : ID));
  const read = await mapLimit(ids, PARALLEL_REQUESTS, (id) =>
    ifReadable('nodes', client.get('/v1/node/{id}', { id }, options)),
  );
  const nodes = read.filter((node): node is Node => node !== undefined);
  const unfilteredNodes = nodes.filter(({ Attributes }) =>
    PERMANENT_PROBLEMS.test(privatePortsProblem(Attributes) ?? ''),
  );
  const allocations = await mapLimit(unfilteredNodes, PARALLEL_REQUESTS, ({ ID: id }) =>
    ifReadable('nodes', client.get('/v1/node/{id}/allocations', { id }, options)),
  );
  const exposed = allocations
    .flatMap((each) => each ?? [])
    .filter(({ ClientStatus }) => ClientStatus === 'running')
    .filter((each) => each.AllocatedResources?.Shared?.Ports?.some(({ HostIP = '' }) => !/^127\.|^::1$/.test(HostIP)));
  const namespaces = (await ifReadable('namespaces', client.get('/v1/namespaces', {}, options))) ?? [];
  const ingress = await ifReadable(
    'the ingress',
    client.get('/v1/steppe/ingress', { namespace: '*', stale: true }, options),
  );
  const proxies = await ifReadable('the ingress', client.get('/v1/job/{id}/allocations', INGRESS_JOB, options));
  const policies = await ifReadable('ACL policies', unlessWithoutAcl(client.get('/v1/acl/policies', {}, options)));
  return {
    unreadable: [...unreadable],
    policies: policies?.map(({ Name }) => Name) ?? [],
    nodes:
      stubs &&
      nodes.map(({ Name, Attributes, Meta }) => ({ 'node.name': Name, ...Attributes, ...prefixed(Meta ?? {}) })),
    namespaces: namespaces.map((each) => NAMESPACE_WIRE.decode(each, 'Namespace')),
    served: ingress?.Namespaces ?? [],
    ingressLacksSandbox: (proxies ?? []).some(
      ({ NodeID, DesiredStatus }) =>
        DesiredStatus === 'run' && nodes.some((node) => node.ID === NodeID && !hasSandbox(node)),
    ),
    unfiltered: new Set(exposed.map(({ Namespace, JobID }) => `${Namespace}/${JobID}`)),
  };
}
