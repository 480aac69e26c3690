import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { DrainMonitor } from '../node/drain-monitor.js';
import { evictNode } from '../node/node-evict.js';
import type { CliIo } from '../shared/cli-io.js';
import { runSteppe } from './install.js';
import { isUp, type RegionMachine, type Server } from './inventory.js';
import type { Machine, Step } from './machines.js';

interface Removal {
  readonly target: RegionMachine;
  /** Absent if SSH does not lead to it. */
  readonly machine: Machine | undefined;
  readonly client: ApiClient;
  readonly io: CliIo;
}

const DRAIN_DEADLINE_NS = 3_600e9;

/**
 * The client goes first, because its drain may need the server beside it. Each step can be repeated, and the record goes
 * last, so a second run finishes an interrupted one.
 */
export function removalSteps(removal: Removal): readonly Step[] {
  const { target, machine, client } = removal;
  const { server, record } = target;
  const steps = [...clientSteps(removal), ...(server === undefined ? [] : serverSteps(server, removal))];
  if (record === undefined || (server !== undefined && machine === undefined)) return steps;
  const id = record.ServerID || record.NodeID;
  const forget = (): Promise<void> => despiteElection(() => client.delete('/v1/steppe/machine/{id}', { id }));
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
      run: () => despiteElection(() => client.put('/v1/steppe/machines', {}, mark)),
    },
    !isUp(server) && { text: 'remove its member from etcd, if it has one', run: () => removePeer(server.id, client) },
    server.member !== '' && {
      text: 'mark its server as left in gossip',
      run: () => despiteElection(() => client.put('/v1/agent/force-leave', { node: server.member })),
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

/** The leader may remove the member at the same time, so each attempt looks first. */
const removePeer = (id: string, client: ApiClient): Promise<void> =>
  despiteElection(async () => {
    const { Servers } = await client.get('/v1/operator/raft/configuration');
    if (Servers.some(({ ID }) => ID === id)) await client.delete('/v1/operator/raft/peer', { id });
  });

/** The server that has just stopped may have led, or have had this connection. */
const despiteElection = (request: () => Promise<unknown>): Promise<void> =>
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
