import { closedPort, Program, type FakeConsul } from '@steppe/testing';
import { ok } from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { CheckTargets } from '../settings/check-targets.js';
import { counted, numbered, observed, type Activities, type Activity } from './activity.js';
import { runJob, SECOND, service, task } from './jobs.js';
import type { ProbedRegion } from './probed-region.js';

const OUTCOMES = ['pass', 'fail', 'time out'] as const;
type Outcome = (typeof OUTCOMES)[number];

interface Result {
  readonly Check: string;
  readonly Status: string;
  readonly Output: string;
  readonly Timestamp: number;
}

/** Never accepts a connection. Once its backlog is full, further attempts get no answer. */
const STALLED_LISTENER = `
const server = require('node:net').createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
  require('node:fs').writeSync(1, server.address().port + '\\n');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});`;

const script = (Command: string, ...Args: string[]): object => ({ Type: 'script', Command, Args });
const at = (Type: string, PortLabel: string, rest: object = {}): object => ({ Type, PortLabel, ...rest });
const http = (port: string): object => at('http', port, { Path: '/' });
const https = (Path: string, TLSSkipVerify: boolean): object =>
  at('http', 'secure', { Protocol: 'https', Path, TLSSkipVerify });

const CHECKS: Readonly<Record<string, Record<Outcome, object>>> = {
  HTTP: { pass: http('plain'), fail: http('closed'), 'time out': http('silent') },
  HTTPS: { pass: https('/', true), fail: https('/', false), 'time out': https('/hang', true) },
  TCP: { pass: at('tcp', 'plain'), fail: at('tcp', 'closed'), 'time out': at('tcp', 'stalled') },
  gRPC: {
    pass: at('grpc', 'secure', { GRPCUseTLS: true, TLSSkipVerify: true }),
    fail: at('grpc', 'closed'),
    'time out': at('grpc', 'silent'),
  },
  script: { pass: script('true'), fail: script('/bin/sh', '-c', 'exit 2'), 'time out': script('sleep', '600') },
};

const checks = (name: string, copies: number, settings: object): readonly object[] =>
  numbered(copies, (i) => ({ Name: `${name} ${i}`, Interval: SECOND, Timeout: 60 * SECOND, ...settings }));

/** Checks of each type that pass, fail and time out, `copies` times a second. */
export async function startChecks(region: ProbedRegion, copies: number): Promise<Activities> {
  const ReservedPorts = Object.entries(await startTargets(region)).map(([Label, Value]) => ({ Label, Value }));
  const kinds = Object.entries(CHECKS).flatMap(([type, settings]) =>
    OUTCOMES.map((outcome) => ({ name: `${type} checks that ${outcome}`, outcome, check: settings[outcome] })),
  );
  const Checks = kinds.flatMap(({ name, outcome, check }) =>
    checks(name, copies, { ...check, ...(outcome === 'time out' && { Timeout: SECOND }) }),
  );
  const Services = [service('checked', { Address: '127.0.0.1', PortLabel: 'plain', Checks })];
  const allocId = await runJob(region, 'checks', { Networks: [{ ReservedPorts }], Tasks: [task({ Services })] });
  // The activities share one request at a time.
  let reading: Promise<Record<string, Result>> | undefined;
  const read = (): Promise<Record<string, Result>> =>
    (reading ??= region.client
      .json<Record<string, Result>>('GET', `/v1/client/allocation/${allocId}/checks`)
      .finally(() => (reading = undefined)));
  const resultsOf = (name: string, outcome: Outcome): Activity =>
    observed(async () => {
      const results = Object.values(await read()).filter(({ Check }) => Check.startsWith(name));
      const expected = results.filter((result) => outcomeOf(result) === outcome);
      ok(expected.length > 0, JSON.stringify(results));
      return expected.map(({ Check, Timestamp }) => `${Check} ${Timestamp}`);
    });
  return Object.fromEntries(kinds.map(({ name, outcome }) => [name, resultsOf(name, outcome)]));
}

/** Scripts are the only checks that a node runs for Consul. */
export async function startConsulChecks(region: ProbedRegion, copies: number, consul: FakeConsul): Promise<Activities> {
  const Services = [service('reported', { Checks: checks('script', copies, script('true')) })];
  await runJob(region, 'consul', { Tasks: [task({ Services })] });
  return {
    'reports to Consul': counted(() => consul.requests.filter(({ path }) => path.includes('/check/update/')).length),
  };
}

function outcomeOf({ Status, Output }: Result): Outcome | undefined {
  if (Status !== 'failure') return Status === 'success' ? 'pass' : undefined;
  return /timed out|timeout|deadline|took longer/i.test(Output) ? 'time out' : 'fail';
}

/** @returns their ports by label */
async function startTargets(region: ProbedRegion): Promise<Record<string, number>> {
  const targets = new CheckTargets();
  const silent = createServer((socket) => socket.on('error', () => undefined).resume());
  const stalled = new Program('--eval', [STALLED_LISTENER]);
  region.cluster.onStop(() => {
    targets.close();
    silent.close();
    stalled.kill('SIGKILL');
    return stalled.exit;
  });
  await Promise.all([targets.listen(), once(silent.listen(0, '127.0.0.1'), 'listening'), stalled.waitFor('\n')]);
  return {
    ...targets.ports,
    closed: Number((await closedPort()).split(':')[1]),
    silent: (silent.address() as AddressInfo).port,
    stalled: Number(stalled.stdout),
  };
}
