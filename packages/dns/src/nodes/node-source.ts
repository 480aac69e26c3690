import type { ClientRuntime } from '@steppe/client';
import { isEvictionRefusal, isIngress } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import { errorMessage } from '@steppe/values';
import {
  AccessDenied,
  NOT_ADMITTED,
  WAIT_MS,
  type BlockingRead,
  type Instance,
  type Service,
  type ServiceSource,
  type Versioned,
} from '../catalog/service-source.js';
import { NodeGetServices, type ServicesRequest } from './get-services.js';

interface NodeSourceDeps {
  readonly client: Pick<ClientRuntime, 'nodeId' | 'nodeSecret' | 'servers' | 'region' | 'isRefused'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  /** Reads with `dns.token`. Without one, it gets what the servers show to everybody, as they do without ACLs. */
  readonly api: ServiceSource;
  readonly hasToken: () => boolean;
}

type Query = Pick<ServicesRequest, 'read' | 'namespace' | 'service'>;

/** Reads services with the identity of the node, where the servers allow that and no token is configured. */
export class NodeSource implements ServiceSource {
  readonly #deps: NodeSourceDeps;
  /** The server that has failed last. The node itself may not notice that before its next heartbeat. */
  #failed: string | undefined;
  /** Until then, a refusal may only mean that the server has not seen the node's registration. */
  #wasAdmitted = false;

  constructor(deps: NodeSourceDeps) {
    this.#deps = deps;
  }

  async names(namespace: string, read: BlockingRead): Promise<Versioned<readonly string[]>> {
    const reply = await this.#call({ read: 'names', namespace, service: '' }, read);
    if (reply === undefined) return this.#deps.api.names(namespace, read);
    return { index: reply.index, value: reply.value.map(({ name }) => name) };
  }

  async instances(namespace: string, service: string, read: BlockingRead): Promise<Versioned<readonly Instance[]>> {
    const reply = await this.#call({ read: 'instances', namespace, service }, read);
    if (reply === undefined) return this.#deps.api.instances(namespace, service, read);
    return { index: reply.index, value: reply.value.flatMap(({ instances }) => instances) };
  }

  async changes(namespace: string, read: BlockingRead): Promise<Versioned<readonly Service[]>> {
    const reply = await this.#call({ read: 'changes', namespace, service: '' }, read);
    return reply ?? this.#deps.api.changes(namespace, read);
  }

  /** @returns `undefined` if the API must be asked instead */
  async #call(query: Query, { index, signal }: BlockingRead): Promise<Versioned<readonly Service[]> | undefined> {
    const { client, rpc, hasToken } = this.#deps;
    if (hasToken() && !isIngress(query.namespace, query.service)) return undefined;
    const { mismatch, epoch } = client.region;
    if (mismatch !== undefined) throw new Error(mismatch);
    if (client.isRefused()) throw new AccessDenied(NOT_ADMITTED);
    const server = client.servers().find((each) => each !== this.#failed) ?? client.servers()[0];
    if (server === undefined) throw new Error('no servers');
    const request = { ...query, nodeId: client.nodeId, secretId: client.nodeSecret.reveal(), minIndex: index, epoch };
    const reply = await rpc
      .call(server, NodeGetServices, request, { signal, timeoutMs: 2 * WAIT_MS })
      .catch((error: unknown) => {
        if (isEvictionRefusal(errorMessage(error))) throw new AccessDenied(NOT_ADMITTED);
        if (!signal.aborted) this.#failed = server;
        throw error;
      });
    this.#wasAdmitted ||= 'value' in reply;
    if ('value' in reply) return reply;
    if (reply.refused === 'namespace') return undefined;
    if (reply.refused === 'node' && this.#wasAdmitted) throw new AccessDenied(NOT_ADMITTED);
    throw new Error('the node has not registered with the current state of the servers');
  }
}
