import { noMetrics } from '@steppe/runtime';
import { Clock, Logger, Metrics, Random } from '@steppe/runtime/di';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { Container } from 'inversify';
import { tmpdir } from 'node:os';
import {
  AllocLink,
  ClientRuntimeOptions,
  clientModule,
  FingerprintOptions,
  RawExecOptions,
  ServerLink,
} from '../di/index.js';
import { FakeAllocLink } from './fake-alloc-link.js';
import { FakeServerLink } from './fake-server-link.js';

/** A container with `clientModule`, fake servers and a simulated clock. */
export function exampleContainer(options: Partial<ClientRuntimeOptions> = {}) {
  const clock = new SimClock();
  const link = new FakeServerLink({ clock });
  const allocLink = new FakeAllocLink({ clock });
  const logger = new RecordingLogger();
  const container = new Container();
  container.bind(Clock).toConstantValue(clock);
  container.bind(Logger).toConstantValue(logger);
  container.bind(Metrics).toConstantValue(noMetrics);
  container.bind(Random).toConstantValue(new SeededRandom(1));
  container.bind(ServerLink).toConstantValue(link);
  container.bind(AllocLink).toConstantValue(allocLink);
  container.bind(RawExecOptions).toConstantValue({ enabled: false });
  container.bind(FingerprintOptions).toConstantValue({ storageFolder: tmpdir(), version: '2.0.6' });
  container.bind(ClientRuntimeOptions).toConstantValue({
    node: {
      datacenter: 'dc1',
      name: 'n1',
      nodeClass: '',
      nodePool: 'default',
      meta: {},
      reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
      minDynamicPort: 20_000,
      maxDynamicPort: 32_000,
      httpAddress: '127.0.0.1:4646',
      tlsEnabled: false,
    },
    seeds: () => ['127.0.0.1:4647'],
    devMode: true,
    ...options,
  });
  container.load(clientModule);
  /** Resolves with the node's first heartbeat. */
  const beat = new Promise<void>((resolve) => {
    link.onCall = ({ method }) => {
      if (method === 'updateStatus') resolve();
    };
  });
  return { allocLink, beat, clock, container, link, logger };
}
