import type { TaskApi } from '@steppe/client';
import { isEvictionRefusal } from '@steppe/domain/internal';
import type { Secret } from '@steppe/values';
import * as v from 'valibot';
import {
  AccessDenied,
  NOT_ADMITTED,
  WAIT_MS,
  type BlockingRead,
  type Instance,
  type Service,
  type ServiceSource,
  type Versioned,
} from './service-source.js';

const NAMESPACES = v.array(v.object({ Services: v.array(v.object({ ServiceName: v.string() })) }));
const INSTANCES = v.array(
  v.object({
    Address: v.string(),
    Port: v.number(),
    Datacenter: v.string(),
    Tags: v.nullish(v.array(v.string()), []),
  }),
);

/** The API cannot tell which services have changed, and needs a request for each. */
const MAX_CHANGES = 256;

interface ApiSourceDeps {
  readonly api: Pick<TaskApi, 'get'>;
  readonly token: () => Secret;
}

/** Reads services as any caller of the API does, so a client agent sees only what its configured token allows. */
export class ApiSource implements ServiceSource {
  readonly #deps: ApiSourceDeps;

  constructor(deps: ApiSourceDeps) {
    this.#deps = deps;
  }

  async names(namespace: string, read: BlockingRead): Promise<Versioned<readonly string[]>> {
    const { value, index } = await this.#get('/v1/services', { namespace, healthy: 'false', tags: 'false' }, read);
    const services = v.parse(NAMESPACES, value).flatMap(({ Services }) => Services);
    return { index, value: services.map(({ ServiceName }) => ServiceName) };
  }

  async instances(namespace: string, name: string, read: BlockingRead): Promise<Versioned<readonly Instance[]>> {
    const path = `/v1/service/${encodeURIComponent(name)}`;
    const { value, index } = await this.#get(path, { namespace, healthy: 'true' }, read);
    return {
      index,
      value: v.parse(INSTANCES, value).map((each) => ({
        address: each.Address,
        port: each.Port,
        datacenter: each.Datacenter,
        tags: each.Tags,
      })),
    };
  }

  async changes(namespace: string, read: BlockingRead): Promise<Versioned<readonly Service[]>> {
    const { index } = await this.#get('/v1/services', { namespace, healthy: 'true', tags: 'false' }, read);
    const now = { ...read, index: 0 };
    const names = index === read.index ? [] : (await this.names(namespace, now)).value.slice(0, MAX_CHANGES);
    const value: Service[] = [];
    for (const name of names) value.push({ name, instances: (await this.instances(namespace, name, now)).value });
    return { index, value };
  }

  async #get(
    path: string,
    parameters: { readonly namespace: string } & Readonly<Record<string, string>>,
    { index, signal }: BlockingRead,
  ): Promise<Versioned<unknown>> {
    const secret = this.#deps.token();
    // Any server may answer, so that names also resolve while the region has no leader.
    const query = new URLSearchParams({ ...parameters, stale: 'true', index: `${index}`, wait: `${WAIT_MS}ms` });
    const token = secret.isEmpty ? undefined : secret.reveal();
    const reply = await this.#deps.api.get(`${path}?${query.toString()}`, { token, signal });
    if (reply.status === 200) return { index: reply.index, value: JSON.parse(reply.body) };
    if (isEvictionRefusal(reply.body)) throw new AccessDenied(NOT_ADMITTED);
    const text = reply.body.slice(0, 200);
    if (reply.status !== 403) throw new Error(`status ${reply.status}: ${text}`);
    const needed = `a token with read-job in the namespace "${parameters.namespace}"`;
    if (!secret.isEmpty) throw new AccessDenied(`dns.token is not ${needed}: ${text}`);
    throw new AccessDenied(`add the namespace to dns.node_namespaces of all servers, or set dns.token to ${needed}`);
  }
}
