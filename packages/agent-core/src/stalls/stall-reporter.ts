// This thread reports to the servers where the agent is stuck. The stall watch starts it during a long stall, and sends
// it `null` to end it.
import type { StuckThread } from '@steppe/profiling/internal';
import { Http2RpcClient } from '@steppe/rpc';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import { parentPort, workerData } from 'node:worker_threads';
import { AgentReportStall, STALL_REPORT_INTERVAL_MS, type ReporterData } from './stall-report.js';

const TIMEOUT_MS = 3_000;

const { self, node, servers, tls, insecure, isDebugEnabled, servesProfiles, ...keys } = workerData as ReporterData;
const secrets = (texts: readonly string[]): readonly Secret[] => texts.map((text) => new Secret(text));
const clock = new SystemClock();
const rpc = new Http2RpcClient(
  {},
  {
    self: () => self,
    security: {
      tls: () => tls,
      clusterKeys: () => secrets(keys.clusterKeys),
      clientKeys: () => secrets(keys.clientKeys),
      insecure,
    },
    clock,
    random: new SystemRandom(),
    logger: silentLogger,
    metrics: noMetrics,
  },
);

let stuck: StuckThread | null = null;
let receivedAtMs = 0;
const ticker = clock.setTicker(STALL_REPORT_INTERVAL_MS, () => void report());

/** Failures are ignored: the stack is also on stderr, and servers of earlier releases do not have this method. */
async function report(): Promise<void> {
  const stalledMs = stuck === null ? 0 : Math.round(stuck.durationMs + clock.monotonic() - receivedAtMs);
  const request = { node, stalledMs, stack: servesProfiles ? (stuck?.stack ?? []) : [], isDebugEnabled };
  await Promise.allSettled(
    servers.map(async (server) => rpc.call(server, AgentReportStall, request, { timeoutMs: TIMEOUT_MS })),
  );
}

async function receive(message: StuckThread | null): Promise<void> {
  [stuck, receivedAtMs] = [message, clock.monotonic()];
  if (message !== null) return report();
  ticker.cancel();
  await report();
  await rpc.stop();
  parentPort?.close();
}

parentPort?.on('message', (message: StuckThread | null) => void receive(message));
