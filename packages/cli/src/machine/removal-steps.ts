import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { DrainMonitor } from '../node/drain-monitor.js';
import { evictNode } from '../node/node-evict.js';
import type { CliIo } from '../shared/cli-io.js';
import { runSteppe } from './install.js';
import { isUp, type RegionMachine, type Server } from './inventory.js';
import type { Machine, Step } from './machines.js';
import type { Succession } from './succession.js';

interface Removal {
  readonly target: RegionMachine;
  /** The root shell, or `undefined` if the machine cannot be reached over SSH. */
  readonly machine: Machine | undefined;
  readonly succession: Pick<Succession, 'before' | 'after'>;
  readonly client: ApiClient;
  readonly io: CliIo;
}

const DRAIN_DEADLINE_NS = 3_600e9;

/**
 * Plans the removal of a machine. The client is removed first, because its drain may need the machine's server. Each
 * step is idempotent and the record is deleted last, so a second run finishes an interrupted one.
 */
export function removalSteps(removal: Removal): readonly Step[] {
  const { target, machine, client, succession } = removal;
  const { server, record } = target;
  const steps = [
    ...succession.before,
    ...clientSteps(removal),
    ...(server === undefined ? [] : serverSteps(server, removal)),
    ...succession.after,
  ].filter((step) => step !== false);
  if (record === undefined || (server !== undefined && machine === undefined)) return steps;
  const id = record.ServerID || record.NodeID;
  const forget = (): Promise<void> => retryDuringElection(() => client.delete('/v1/steppe/machine/{id}', { id }));
  return [...steps, { text: 'delete its record in the region', run: forget }];
}

function clientSteps(removal: Removal): readonly Step[] {
  const { target, client, io } = removal;
  const node = target.client;
  if (node === undefined) return [];
  return [
    isUp(node) && { text: 'drain its node, for at most an hour', run: () => drain(node.id, removal) },
    ...leaveSteps('client', isUp(node), removal),
    node.state !== 'evicted' && {
      text: 'evict its node, which ends its access for good',
      run: () => evictNode(client, node.id, { flags: {}, io, isStopped: removal.machine?.facts.client !== undefined }),
    },
  ].filter((step) => step !== false);
}

function serverSteps(server: Server, removal: Removal): readonly Step[] {
  const { target, machine, client } = removal;
  const mark = { Name: target.name, ServerID: server.id, NodeID: target.client?.id ?? '', Removed: true };
  return [
    ...leaveSteps('server', isUp(server), removal),
    machine === undefined && {
      text: 'make the other servers refuse its server, in case it returns',
      run: () => retryDuringElection(() => client.put('/v1/steppe/machines', {}, mark)),
    },
    !isUp(server) && { text: 'remove its member from etcd, if it has one', run: () => removePeer(server.id, client) },
    server.member !== '' && {
      text: 'mark its server as left in gossip',
      run: () => retryDuringElection(() => client.put('/v1/agent/force-leave', { node: server.member })),
    },
  ].filter((step) => step !== false);
}

function leaveSteps(role: 'client' | 'server', isRunning: boolean, { machine, io }: Removal): readonly Step[] {
  if (machine?.facts[role] === undefined) return [];
  const args = ['leave', `-role=${role}`, '-uninstall', ...(isRunning ? [] : ['-force'])];
  return [
    {
      text: `run \`steppe ${args.join(' ')}\` on ${machine.destination}, which keeps its data`,
      run: () => runSteppe(machine, { name: machine.facts.current, args }, io),
    },
  ];
}

async function drain(id: string, { client, io }: Removal): Promise<void> {
  // A drain that is under way keeps its deadline.
  if (!(await client.get('/v1/node/{id}', { id })).Drain) {
    const DrainSpec = { Deadline: DRAIN_DEADLINE_NS, IgnoreSystemJobs: false };
    await client.put('/v1/node/{id}/drain', { id }, { NodeID: id, DrainSpec });
  }
  let isInterrupted = false;
  const stopListening = io.onInterrupt(() => void (isInterrupted = true));
  await new DrainMonitor(client, io, { nodeId: id, isVerbose: false }).run().finally(stopListening);
  if (isInterrupted)
    throw new Error(`The drain goes on. \`steppe node drain -enable -force ${id}\` stops the allocations at once.`);
  if ((await client.get('/v1/node/{id}', { id })).LastDrain?.Status === 'canceled')
    throw new Error('Somebody has canceled the drain.');
}

/** Removes a server from etcd. The leader may do so at the same time, so each attempt first reads the members. */
const removePeer = (id: string, client: ApiClient): Promise<void> =>
  retryDuringElection(async () => {
    const { Servers } = await client.get('/v1/operator/raft/configuration');
    if (Servers.some(({ ID }) => ID === id)) await client.delete('/v1/operator/raft/peer', { id });
  });

/** Retries a request, because the server that has just stopped may have been the leader, or the one that we talk to. */
const retryDuringElection = (request: () => Promise<unknown>): Promise<void> =>
  retry(
    {
      clock: new SystemClock(),
      backoff: { baseMs: 500, maxMs: 2_000 },
      maxAttempts: 5,
      isRetryable: (error) =>
        error instanceof ConnectionFailed || (error instanceof UnexpectedResponse && error.status >= 500),
    },
    async () => void (await request()),
  );
