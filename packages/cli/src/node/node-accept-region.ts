import type { ApiClient } from '@steppe/api';
import { isRefusal } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { NODE_SWITCH_FLAGS, resolveChosenNode } from './node-choice.js';

/** A node is listed as soon as it has registered, and opens the connection for its server's requests after that. */
const CONNECT_WITHIN_MS = 10_000;
const RETRY_MS = 250;

export const nodeAcceptRegion = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    all: { kind: 'bool', usage: 'use all nodes that are not ready' },
    self: NODE_SWITCH_FLAGS.self,
  },
  takes: '[<node id or prefix>]',
  help:
    'Makes a node follow servers that do not have the state of its region, instead of waiting for a restore. ' +
    'It stops the allocations that these servers do not know, and keeps their data.',
  run: async ({ flags, args, io }) => {
    const choices = args.length + [flags.all, flags.self].filter(Boolean).length;
    if (choices !== 1) throw new UsageError("Exactly one of a node ID, '-self' and '-all' must be given");
    const client = createCommandClient({ flags, io });
    const ids = flags.all === true ? await fetchUnreadyNodes(client) : [await resolveChosenNode(client, flags, args)];
    if (ids.length === 0) io.writeOut('No node is waiting for a restore\n');
    let exitCode = 0;
    const deadline = performance.now() + CONNECT_WITHIN_MS;
    for (const id of ids) {
      try {
        const isChanged = await accept(client, id, deadline);
        io.writeOut(`Node ${goQuote(id)} ${isChanged ? 'now follows' : 'already follows'} these servers\n`);
      } catch (error) {
        io.writeError(`Error updating node ${goQuote(id)}: ${errorMessage(error)}\n`);
        exitCode = 1;
      }
    }
    return exitCode;
  },
});

async function accept(client: ApiClient, id: string, deadline: number): Promise<boolean> {
  const isRetryable = (error: unknown): boolean => isRefusal(error, 'NODE_UNREACHABLE') && performance.now() < deadline;
  const options = { clock: new SystemClock(), backoff: { baseMs: RETRY_MS, maxMs: RETRY_MS }, isRetryable };
  return (await retry(options, () => client.put('/v1/client/accept-region', { node_id: id }))).Changed;
}

async function fetchUnreadyNodes(client: ApiClient): Promise<readonly string[]> {
  const nodes = await client.get('/v1/nodes');
  return nodes.filter(({ Status }) => Status === 'initializing').map(({ ID }) => ID);
}
