import { noMetrics, silentLogger, SystemClock, SystemRandom, type Clock, type Logger } from '@steppe/runtime';
import { createEtcdState, type EtcdState } from '../engine/etcd/create-etcd-state.js';
import { EngineStateStore, type Indexed } from '../store/state-store.js';
import { defineTable } from '../table/table.js';

export const NOTES = defineTable<{ id: string; text: string; createIndex: number; modifyIndex: number }>({
  name: 'notes',
  key: ({ id }) => id,
});

export interface NoteServerOptions {
  readonly prefix: string;
  /** Addresses of etcd's members. */
  readonly addresses: readonly string[];
  readonly leaseSeconds: number;
  readonly clock?: Clock;
  readonly logger?: Logger;
}

/** A server of a region, reduced to its state, in which it keeps notes. */
export class NoteServer {
  readonly id: string;
  readonly changes: boolean[] = [];
  readonly store: EngineStateStore;
  readonly leadership: EtcdState['leadership'];

  constructor(id: string, { clock = new SystemClock(), logger = silentLogger, ...options }: NoteServerOptions) {
    this.id = id;
    const deps = { clock, logger, metrics: noMetrics, random: new SystemRandom() };
    const { engine, leadership } = createEtcdState(
      { ...options, serverId: id, rpcAddress: () => `${id}:4647`, attemptTimeoutMs: 500 },
      deps,
    );
    this.leadership = leadership;
    leadership.onDidChange((leads) => void this.changes.push(leads));
    this.store = new EngineStateStore({ tables: [NOTES] }, { engine, leadership, ...deps });
  }

  async start(): Promise<this> {
    await this.store.start();
    await this.leadership.start();
    return this;
  }

  async stop(): Promise<void> {
    await this.leadership.stop();
    await this.store.stop();
  }

  note(id: string, text = ''): Promise<Indexed<void>> {
    return this.store.transact((tx) => tx.put(NOTES, { id, text }));
  }

  /** Text of a note on this server; empty if there is none. */
  noteText(id: string): string {
    return this.store.snapshot().get(NOTES, id)?.text ?? '';
  }
}

export const leaderOf = <Server extends NoteServer>(servers: readonly Server[]): Server | undefined =>
  servers.find(({ leadership }) => leadership.isLeader);

/** Resolves as soon as `condition` holds. Only the test's own timeout limits the wait. */
export async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 10));
}
