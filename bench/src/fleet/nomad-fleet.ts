import { decodeMultiStream, encode } from '@msgpack/msgpack';
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '@steppe/testing';

/** The first byte of a connection that carries plain calls. */
const PLAIN_RPC = Buffer.of(1);
const MAX_CONNECTING = 50;
const RETRY_MS = 1_000;
const CORES = 16;

/**
 * Simulated nodes for Nomad's servers, of the size of those in a `Fleet`. They only register and send heartbeats, on one
 * connection each, so their allocations stay pending.
 */
export class NomadFleet {
  readonly #hosts: readonly string[];
  readonly #stopping = new AbortController();
  #started = 0;
  #ready = 0;
  #lastError: unknown;

  constructor(hosts: readonly string[]) {
    this.#hosts = hosts;
    setMaxListeners(0, this.#stopping.signal);
  }

  /** Adds nodes until there are this many, and waits until all are ready. */
  async growTo(nodes: number): Promise<void> {
    await eventually(() => {
      while (this.#started < Math.min(nodes, this.#ready + MAX_CONNECTING)) void this.#runNode((this.#started += 1));
      if (this.#ready < nodes) throw new Error(`${this.#ready} nodes are ready`, { cause: this.#lastError });
    });
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
  }

  async #runNode(number: number): Promise<void> {
    const { signal } = this.#stopping;
    const [id, secret] = [randomUUID(), randomUUID()];
    let isRegistered = false;
    for (let attempt = 0; !signal.aborted; attempt += 1) {
      const socket = connect({ host: this.#hosts[(number + attempt) % this.#hosts.length] ?? '', port: 4647, signal });
      socket.on('error', () => undefined).write(PLAIN_RPC);
      const replies = decodeMultiStream(socket);
      const ask = async (method: string, body: object): Promise<{ readonly HeartbeatTTL: number }> => {
        const header = { ServiceMethod: method, Seq: 0 };
        socket.write(Buffer.concat([encode(header), encode({ Region: 'global', ...body })]));
        const { Error: error } = (await replies.next()).value as { readonly Error: string };
        if (error !== '') throw new Error(`${method}: ${error}`);
        return (await replies.next()).value as { readonly HeartbeatTTL: number };
      };
      try {
        if (!isRegistered) await ask('Node.Register', { Node: describeNode(id, secret, number) });
        for (;;) {
          const { HeartbeatTTL } = await ask('Node.UpdateStatus', { NodeID: id, Status: 'ready', AuthToken: secret });
          if (!isRegistered) this.#ready += 1;
          isRegistered = true;
          await pause(Math.max(HeartbeatTTL / 1e6, RETRY_MS), undefined, { signal });
        }
      } catch (error) {
        this.#lastError = error;
        socket.destroy();
        await pause(RETRY_MS, undefined, { ref: false });
      }
    }
  }
}

const describeNode = (id: string, secret: string, number: number): object => ({
  ID: id,
  SecretID: secret,
  Name: `node-${number}`,
  Datacenter: 'dc1',
  NodePool: 'default',
  Status: 'initializing',
  Attributes: { 'kernel.name': 'linux', 'driver.raw_exec': '1', 'nomad.version': '1.10.0' },
  Drivers: { raw_exec: { Detected: true, Healthy: true } },
  NodeResources: {
    Cpu: { CpuShares: 48_000, TotalCpuCores: CORES, ReservableCpuCores: Array.from({ length: CORES }, (_, n) => n) },
    Memory: { MemoryMB: 4_096 },
    Disk: { DiskMB: 500_000 },
    Networks: [{ Mode: 'host', Device: 'lo', IP: '127.0.0.1', CIDR: '127.0.0.1/32', MBits: 1_000 }],
  },
  ReservedResources: {},
});
