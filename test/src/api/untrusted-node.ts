import { Http2RpcClient, ReverseLink, type RpcEndpoint, type RpcSecurity } from '@steppe/rpc';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { madeUpNode } from '../e2e/made-up-node.js';
import type { TestAgent } from '../kit/test-agent.js';

export async function fetchRpcAddress(server: TestAgent): Promise<string> {
  const { Members } = (await server.request('/v1/agent/members', { token: 'root' })).json() as {
    Members: { Tags: { port: string } }[];
  };
  return `127.0.0.1:${Members[0]?.Tags.port}`;
}

/** A node that sends whatever a test wants, with the credentials of a client agent. */
export class UntrustedNode {
  readonly id = randomUUID();
  readonly proof = { nodeId: this.id, secretId: randomUUID() };
  /** Has every optional field. */
  readonly registration = madeUpNode(this.id, {
    name: this.id,
    attributes: { 'nomad.version': '2.0.6', 'nomad.service_discovery': 'true' },
    meta: { rack: '1' },
    drivers: {
      raw_exec: { attributes: { a: '1' }, detected: true, healthy: true, healthDescription: '', updateTimeMs: 1 },
    },
    hostVolumes: {
      data: {
        path: '/srv',
        readOnly: false,
        created: { id: 'v', namespace: 'default', requestedCapabilities: [{ accessMode: 'a', attachmentMode: 'b' }] },
      },
    },
    hostNetworks: { lan: { name: 'lan', cidr: '10.0.0.0/8', interface: 'eth0', reservedPorts: '22' } },
    resources: {
      cpuShares: 4_000,
      totalCores: 2,
      coreMhz: 2_000,
      reservableCores: [0],
      disabledCores: [1],
      memoryMb: 4_096,
      diskMb: 10_000,
      networks: [{ device: 'eth0', ip: '10.0.0.1', cidr: '10.0.0.1/32', mbits: 1_000 }],
      interfaces: [
        {
          mode: 'host',
          device: 'eth0',
          macAddress: '',
          speedMbits: 1_000,
          addresses: [{ family: 'ipv4', alias: 'default', address: '10.0.0.1', reservedPorts: '' }],
        },
      ],
      minDynamicPort: 20_000,
      maxDynamicPort: 32_000,
    },
    reserved: { cpuShares: 0, cores: [1], memoryMb: 0, diskMb: 0, ports: '22' },
  });
  readonly #address: string;
  readonly #deps;
  readonly #rpc: Http2RpcClient;
  #link: ReverseLink | undefined;

  constructor(address: string, security: RpcSecurity = {}) {
    this.#address = address;
    const [clock, random] = [new SystemClock(), new SystemRandom()];
    this.#deps = { security, clock, random, logger: silentLogger, metrics: noMetrics };
    this.#rpc = new Http2RpcClient({}, { ...this.#deps, self: () => ({ role: 'client', region: 'global', id: '' }) });
  }

  /** Calls a method or reads a stream. */
  async send(
    { name, kind, items }: { readonly name: string; readonly kind: string; readonly items?: string },
    request: unknown,
  ): Promise<unknown> {
    const callers = ['client'] as const;
    if (kind === 'unary') return this.#rpc.call(this.#address, { kind, name, callers }, request);
    if (items === 'json') {
      const watch = { kind: 'stream', name, callers, items, takesBody: false } as const;
      for await (const first of this.#rpc.stream(this.#address, watch, request)) return first;
      return null;
    }
    const method = { kind: 'stream', name, callers, items: 'bytes', takesBody: name === 'Agent.Api' } as const;
    return buffer(this.#rpc.stream(this.#address, method, request) as AsyncIterable<Uint8Array>).then(String);
  }

  async register(): Promise<void> {
    await this.send({ name: 'Node.Register', kind: 'unary' }, { node: this.registration, ...this.proof });
    await this.send({ name: 'Node.UpdateStatus', kind: 'unary' }, { ...this.proof, status: 'ready' });
  }

  /** Lets the server call this node. */
  async serve(endpoints: readonly RpcEndpoint[]): Promise<void> {
    const identity = { role: 'client', region: 'global', id: this.id } as const;
    const self = () => ({ identity, secret: new Secret(this.proof.secretId) });
    this.#link = new ReverseLink({}, { ...this.#deps, self, servers: () => [this.#address], endpoints });
    await this.#link.start();
  }

  async stop(): Promise<void> {
    await this.#link?.stop();
    await this.#rpc.stop();
  }
}
