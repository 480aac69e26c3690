import type { TaskApi } from '@steppe/client';
import type { DataAnswer, DataReplies, DataRequest, NomadServiceData, VariableData } from '@steppe/template';

/** The API request that fetches a template dependency. */
export interface ApiSource {
  /** Path and query. */
  readonly url: string;
  /** Poll interval if the URL has no blocking queries; default 2 s. */
  readonly pollMs?: number;
  /** Wraps the API, for data that takes several requests. */
  readonly through?: (api: Pick<TaskApi, 'get'>) => Pick<TaskApi, 'get'>;
  /** Converts a reply. @param body - `undefined` if there is no such object */
  convert(body: unknown): DataAnswer<keyof DataReplies>;
}

export const known = (value: DataReplies[keyof DataReplies]): DataAnswer<keyof DataReplies> => ({
  state: 'known',
  value,
});
export const PENDING = { state: 'pending' } as const;

interface VariableWire {
  readonly Namespace: string;
  readonly Path: string;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
  readonly Items?: Readonly<Record<string, string>> | null;
}

interface InstanceWire extends NomadServiceData {
  readonly Namespace: string;
  readonly Meta?: Readonly<Record<string, string>> | null;
  readonly Status?: string;
}

interface ServicesWire {
  readonly Services: readonly { readonly ServiceName: string; readonly Tags: readonly string[] | null }[];
}

/** Returns where data of the cluster comes from; `undefined` for other data. @param namespace - of the task */
export function apiSource(request: DataRequest, namespace: string): ApiSource | undefined {
  switch (request.kind) {
    case 'variable': {
      const { at, path, waits } = request;
      const place = { namespace: at.namespace || namespace, region: at.region };
      return {
        url: urlOf(`/v1/var/${path.split('/').map(encodeURIComponent).join('/')}`, place),
        convert: (body) => {
          if (body === undefined) return waits ? PENDING : known(undefined);
          return known(variableOf(body as VariableWire));
        },
      };
    }
    case 'variables': {
      const { at, prefix, waits } = request;
      return {
        url: urlOf('/v1/vars', { prefix, namespace: at.namespace || namespace, region: at.region }),
        convert: (body) => {
          const found = ((body ?? []) as readonly VariableWire[]).map(variableOf);
          return waits && found.length === 0 ? PENDING : known(found);
        },
      };
    }
    case 'nomad service': {
      const { choice, name, region, tag } = request;
      const choose = choice === undefined ? '' : `${choice.count}|${choice.key}`;
      return {
        url: urlOf(`/v1/service/${encodeURIComponent(name)}`, { namespace, region, choose }),
        convert: (body) => known(withTag((body ?? []) as readonly InstanceWire[], tag)),
      };
    }
    case 'nomad services':
    case 'services':
      return {
        url: urlOf('/v1/services', { namespace }),
        convert: (body) =>
          known(
            ((body ?? []) as readonly ServicesWire[])
              .flatMap(({ Services }) => Services)
              .map(({ ServiceName, Tags }) => ({ name: ServiceName, tags: Tags ?? [] })),
          ),
      };
    case 'service': {
      const { filters, name, tag } = request;
      // A template that asks for failing instances overrides `service_discovery.only_healthy`.
      const healthy = filters.includes('any') || filters.includes('critical') ? 'false' : '';
      return {
        url: urlOf(`/v1/service/${encodeURIComponent(name)}`, { namespace, healthy }),
        convert: (body) => {
          const instances = withTag((body ?? []) as readonly InstanceWire[], tag);
          return known(instances.filter((each) => passes(each, filters)).map(asConsul));
        },
      };
    }
    default:
      return undefined;
  }
}

/** Adds parameters to a path, without those that are empty. */
export function urlOf(path: string, query: Readonly<Record<string, string>>): string {
  const parameters = Object.entries(query).filter(([, value]) => value !== '');
  return `${path}?${new URLSearchParams(parameters).toString()}`;
}

const variableOf = ({ Namespace, Path, CreateIndex, ModifyIndex, Items }: VariableWire): VariableData => ({
  namespace: Namespace,
  path: Path,
  createIndex: CreateIndex,
  modifyIndex: ModifyIndex,
  items: Items ?? {},
});

const withTag = (instances: readonly InstanceWire[], tag: string): readonly InstanceWire[] =>
  tag === '' ? instances : instances.filter(({ Tags }) => Tags?.includes(tag) === true);

/** Instances without a reported result count as passing. */
const passes = ({ Status = '' }: InstanceWire, filters: readonly string[]): boolean =>
  filters.includes('any') || filters.includes(Status || 'passing');

/** Converts an instance to Consul's format. */
function asConsul({ ID, ServiceName, NodeID, Address, Port, Datacenter, Tags, Meta, Status = '' }: InstanceWire) {
  return {
    Node: { ID: NodeID, Node: NodeID, Address, Datacenter, TaggedAddresses: {}, Meta: {} },
    Service: { ID, Service: ServiceName, Tags: Tags ?? [], Address, Port, Meta: Meta ?? {}, Weights: WEIGHTS },
    Checks: Status === '' ? [] : [{ CheckID: ID, Name: ServiceName, Status, Output: '', ServiceID: ID }],
  };
}

const WEIGHTS = { Passing: 1, Warning: 1 };
