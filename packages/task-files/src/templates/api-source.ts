import type { ConsulApi, TaskApi } from '@steppe/client';
import { decodeValue, jsonMap, lenient } from '@steppe/domain/decoding/internal';
import type { DataAnswer, DataReplies, DataRequest, VariableData } from '@steppe/template';
import * as v from 'valibot';

/** The API request that fetches a template dependency. */
export interface ApiSource {
  /** Path and query. */
  readonly url: string;
  /** Converts a reply. @param body - `undefined` if there is no such object */
  convert(body: unknown): DataAnswer<keyof DataReplies>;
}

export interface ConsulSource extends ApiSource {
  /** Poll interval if the URL has no blocking queries; default 2 s. */
  readonly pollMs?: number;
  /** Wraps the API, to change its replies. */
  readonly through?: (api: Pick<TaskApi, 'get'>) => Pick<TaskApi, 'get'>;
  /** Resources that the token must be able to read, if Consul filters the result instead of refusing it. */
  readonly needs?: Parameters<ConsulApi['findDenied']>[0];
  /** A URL that many keys share, and whose index changes whenever one of them does. */
  readonly prefixUrl?: string;
}

export const known = (value: DataReplies[keyof DataReplies]): DataAnswer<keyof DataReplies> => ({
  state: 'known',
  value,
});
export const PENDING = { state: 'pending' } as const;

export const RESPONSE = { subject: 'the response' } as const;

const { number, text } = lenient;
const TEXT_MAP = v.nullish(jsonMap(v.string()), {});

/** Go writes `null` for an empty list, and a missing object has no body. */
export const goList = <T>(item: v.GenericSchema<unknown, T>): v.GenericSchema<unknown, readonly T[]> =>
  v.nullish(v.array(item), []);

export const VARIABLE = v.object({
  Namespace: text,
  Path: text,
  CreateIndex: number,
  ModifyIndex: number,
  CreateTime: number,
  ModifyTime: number,
  Items: TEXT_MAP,
});
const VARIABLES = goList(VARIABLE);

const INSTANCE = v.object({
  ID: text,
  ServiceName: text,
  NodeID: text,
  JobID: text,
  AllocID: text,
  Datacenter: text,
  Address: text,
  Port: number,
  Tags: v.nullish(v.array(v.string()), null),
  Meta: TEXT_MAP,
  /** Empty without a reported result. */
  Status: text,
});
type Instance = v.InferOutput<typeof INSTANCE>;
const INSTANCES = goList(INSTANCE);

const SERVICES = goList(v.object({ Services: goList(v.object({ ServiceName: text, Tags: goList(v.string()) })) }));

/**
 * Returns where data of the cluster comes from; `undefined` for other data.
 * @param namespace - the namespace of the task
 */
export function apiSource(request: DataRequest, namespace: string): ApiSource | undefined {
  switch (request.kind) {
    case 'variable': {
      const { at, path, waits } = request;
      const place = { namespace: at.namespace || namespace, region: at.region };
      return {
        url: urlOf(`/v1/var/${path.split('/').map(encodeURIComponent).join('/')}`, place),
        convert: (body) => {
          if (body === undefined) return waits ? PENDING : known(undefined);
          return known(variableOf(decodeValue(VARIABLE, body, RESPONSE)));
        },
      };
    }
    case 'variables': {
      const { at, prefix, waits } = request;
      return {
        url: urlOf('/v1/vars', { prefix, namespace: at.namespace || namespace, region: at.region }),
        convert: (body) => {
          const found = decodeValue(VARIABLES, body, RESPONSE).map(variableOf);
          return waits && found.length === 0 ? PENDING : known(found);
        },
      };
    }
    case 'nomad service': {
      const { choice, name, region, tag } = request;
      const choose = choice === undefined ? '' : `${choice.count}|${choice.key}`;
      return {
        url: urlOf(`/v1/service/${encodeURIComponent(name)}`, { namespace, region, choose }),
        convert: (body) => known(withTag(decodeValue(INSTANCES, body, RESPONSE), tag)),
      };
    }
    case 'nomad services':
    case 'services':
      return {
        url: urlOf('/v1/services', { namespace }),
        convert: (body) =>
          known(
            decodeValue(SERVICES, body, RESPONSE)
              .flatMap(({ Services }) => Services)
              .map(({ ServiceName, Tags }) => ({ name: ServiceName, tags: Tags })),
          ),
      };
    case 'service': {
      const { filters, name, tag } = request;
      // A template that asks for failing instances overrides `service_discovery.only_healthy`.
      const healthy = filters.includes('any') || filters.includes('critical') ? 'false' : '';
      return {
        url: urlOf(`/v1/service/${encodeURIComponent(name)}`, { namespace, healthy }),
        convert: (body) => {
          const instances = withTag(decodeValue(INSTANCES, body, RESPONSE), tag);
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

const variableOf = ({
  Namespace,
  Path,
  CreateIndex,
  ModifyIndex,
  CreateTime,
  ModifyTime,
  Items,
}: v.InferOutput<typeof VARIABLE>): VariableData => ({
  namespace: Namespace,
  path: Path,
  createIndex: CreateIndex,
  modifyIndex: ModifyIndex,
  createTimeMs: Math.round(CreateTime / 1e6),
  modifyTimeMs: Math.round(ModifyTime / 1e6),
  items: Items,
});

const withTag = (instances: readonly Instance[], tag: string): readonly Instance[] =>
  tag === '' ? instances : instances.filter(({ Tags }) => Tags?.includes(tag) === true);

/** Instances without a reported result count as passing. */
const passes = ({ Status }: Instance, filters: readonly string[]): boolean =>
  filters.includes('any') || filters.includes(Status || 'passing');

/** Converts an instance to Consul's format. */
function asConsul({ ID, ServiceName, NodeID, Address, Port, Datacenter, Tags, Meta, Status }: Instance) {
  return {
    Node: { ID: NodeID, Node: NodeID, Address, Datacenter, TaggedAddresses: {}, Meta: {} },
    Service: { ID, Service: ServiceName, Tags: Tags ?? [], Address, Port, Meta, Weights: WEIGHTS },
    Checks: Status === '' ? [] : [{ CheckID: ID, Name: ServiceName, Status, Output: '', ServiceID: ID }],
  };
}

const WEIGHTS = { Passing: 1, Warning: 1 };
