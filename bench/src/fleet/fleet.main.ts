// The program of a `FleetProcess`. Its argument is the settings as JSON.
import { noMetrics, silentLogger, SystemClock, SystemRandom, type LogFields, type Logger } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import type { FleetRequest, FleetSettings, FleetShare, FleetStatus } from './fleet-messages.js';
import { startFleetNode, type FleetNode } from './fleet-node.js';

/** Nodes that connect at the same time. */
const MAX_CONNECTING = 50;
const GROW_INTERVAL_MS = 10;

const { seeds, clientKey, position, processes } = JSON.parse(process.argv[2] ?? '') as FleetSettings & FleetShare;
const keys = [new Secret(clientKey)];
const counts = { running: 0, ended: 0, watching: 0 };
const warnings: Record<string, number> = {};
const nodes: FleetNode[] = [];
let wanted: FleetRequest = { nodes: 0 };

function countWarning(message: string, { error = '' }: LogFields = {}): void {
  const text = `${message}: ${String(error)}`.replaceAll(/[0-9a-f-]{36}|\d{3,}/g, 'N');
  warnings[text] = (warnings[text] ?? 0) + 1;
}

const logger: Logger = { ...silentLogger, warn: countWarning, error: countWarning };
const deps = {
  seeds,
  security: { clientKeys: () => keys },
  counts,
  isReportingUsage: () => wanted.isReportingUsage !== false,
  clock: new SystemClock(),
  random: new SystemRandom(),
  logger,
  metrics: noMetrics,
};

setInterval(() => {
  while (nodes.length < Math.min((wanted.nodes - position) / processes, counts.watching + MAX_CONNECTING / processes)) {
    nodes.push(startFleetNode(nodes.length * processes + position + 1, deps, wanted.introToken));
  }
}, GROW_INTERVAL_MS);

process.on('disconnect', () => process.exit());
process.on('message', (request: FleetRequest) => {
  wanted = request;
  const { toggledJob } = request;
  if (toggledJob !== undefined) nodes.find((node) => node.allocations.has(toggledJob))?.allocations.toggle(toggledJob);
  const called = nodes.map((node) => node.server());
  process.send?.({
    ...counts,
    ready: nodes.filter((node) => node.isReady()).length,
    byServer: seeds.map((seed) => called.filter((server) => server === seed).length),
    warnings,
  } satisfies FleetStatus);
});
