import { noMetrics, SystemClock, SystemRandom } from '@steppe/runtime';
import { defineTable, EngineStateStore, type ServerState } from '@steppe/state';
import { createTempDirectory, eventually, killProcessesIn, ownLoopbackHost, RecordingLogger } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { deepStrictEqual } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { clusterTls } from '../certificates/cluster-certificate.js';
import type { TunnelTls } from '../supervisor/supervisor-messages.js';
import type { KnownServer } from '../member/known-server.js';
import { createMemberState } from '../region/create-member-state.js';

const NOTES = defineTable<{ id: string; text: string; createIndex: number; modifyIndex: number }>({
  name: 'notes',
  key: ({ id }) => id,
});
/** The bundled program starts in a fraction of the time that the package's own modules take. */
const supervisorProgram = fileURLToPath(
  new URL('../../../../apps/server/dist/bundle/etcd-keeper.mjs', import.meta.url),
);
const { signal } = new AbortController();
export const KEY = new Secret('the key of the cluster');
const PORT = 4_649;

interface Settings {
  readonly expectServers?: number;
  readonly tls?: TunnelTls;
  readonly searchPath?: string;
  readonly lingerMs?: number;
  readonly forceVersion?: string;
  readonly staysInEtcd?: boolean;
}

/** Servers of one region that know each other without gossip. */
export class Region {
  readonly directory = createTempDirectory();
  readonly servers = new Map<string, Server>();
  readonly left = new Set<string>();

  async start(id: string, settings: Settings = {}): Promise<Server> {
    const server = new Server(this, id, settings);
    this.left.delete(id);
    this.servers.set(id, server);
    await server.start();
    return server;
  }

  /** Stops the agent of a server, and starts it with other settings. */
  async restart(id: string, settings: Settings): Promise<Server> {
    await this.servers.get(id)?.stop();
    return this.start(id, settings);
  }

  /** Stops all agents. Their supervisors exit once their directories are gone. */
  async remove(): Promise<void> {
    await Promise.all([...this.servers.values()].map((server) => server.stop()));
    // A member outlives a server that a test has stopped or replaced.
    killProcessesIn(this.directory);
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  get leader(): Server | undefined {
    return [...this.servers.values()].find(({ state }) => state.leadership.isLeader);
  }

  async led(): Promise<Server> {
    return eventually(() => {
      if (this.leader === undefined)
        throw new Error(
          `no leader: ${[...this.servers.values()].map(({ state }) => state.engine.trouble?.message).join('; ')}`,
        );
      return this.leader;
    });
  }

  /** Resolves when exactly these servers are the voters. */
  async waitForVoters(...ids: readonly string[]): Promise<void> {
    await eventually(async () => {
      const peers = (await this.leader?.state.peers?.list()) ?? [];
      const voters = peers.filter(({ isVoter }) => isVoter).map(({ serverId }) => serverId);
      deepStrictEqual(voters.toSorted(), ids);
    });
  }
}

export class Server {
  readonly id: string;
  readonly host = ownLoopbackHost();
  readonly logger = new RecordingLogger();
  readonly directory: string;
  /** Departures that only this server knows of. */
  readonly sawLeave = new Set<string>();
  readonly state: ServerState;
  readonly store: EngineStateStore;

  constructor(
    region: Region,
    id: string,
    {
      expectServers = 3,
      tls = clusterTls([KEY]),
      searchPath,
      lingerMs = 0,
      forceVersion = '',
      staysInEtcd = false,
    }: Settings,
  ) {
    this.id = id;
    this.directory = join(region.directory, id);
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: this.logger, metrics: noMetrics };
    const known = ({ id: other, host }: Server): KnownServer => ({
      id: other,
      name: other,
      status: 'alive',
      supervisorAddress: `${host}:${PORT}`,
    });
    this.state = createMemberState(
      {
        folder: join(this.directory, 'etcd'),
        singleFolder: join(this.directory, 'state'),
        staysInEtcd,
        region: 'global',
        prefix: '/test',
        host: this.host,
        port: PORT,
        program: 'etcd',
        searchPath: searchPath ?? process.env['PATH'] ?? '',
        quotaBytes: 2 ** 31,
        historyMs: 60_000,
        slowness: 1,
        lingerMs,
        forceVersion,
        supervisorProgram,
      },
      {
        servers: () => [
          ...[...region.servers.values()].filter((other) => other.id !== id).map(known),
          ...[...region.left, ...this.sawLeave].map(
            (other): KnownServer => ({ id: other, name: other, status: 'left' }),
          ),
        ],
        onServersChange: () => undefined,
        isLeaving: () => false,
        tls: () => tls,
        rules: () => ({ cleanupDeadServers: true, minQuorum: 0, stabilizationMs: 0 }),
      },
      { serverId: id, rpcAddress: () => `${this.host}:4647`, bootstrapExpect: expectServers },
      deps,
    );
    this.store = new EngineStateStore({ tables: [NOTES] }, { ...this.state, ...deps });
  }

  async start(): Promise<void> {
    await this.store.start();
    await this.state.leadership.start({ signal });
  }

  async stop(): Promise<void> {
    await this.state.leadership.stop({ signal });
    await this.store.stop();
  }

  write(id: string): Promise<unknown> {
    return this.store.transact((tx) => tx.put(NOTES, { id, text: id }));
  }

  get notes(): readonly string[] {
    return this.store
      .snapshot()
      .rows(NOTES)
      .map(({ id }) => id);
  }
}
