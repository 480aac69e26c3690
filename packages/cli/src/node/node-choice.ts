import type { ApiClient } from '@steppe/api';
import type { FlagTable } from '@steppe/values';
import { CLIENT_FLAGS, UsageError } from '../shared/command.js';
import { TOO_SHORT } from '../shared/id-lookup.js';
import { resolveNodeId, fetchOwnNodeId } from './node-lookup.js';

/** Flags of commands that enable or disable something on one node. */
export const NODE_SWITCH_FLAGS = {
  ...CLIENT_FLAGS,
  enable: { kind: 'bool', usage: 'turn on the drain or the eligibility' },
  disable: { kind: 'bool', usage: 'turn off the drain or the eligibility' },
  self: { kind: 'bool', usage: 'use the local node of the agent' },
} as const satisfies FlagTable;

interface NodeSwitch {
  readonly enable?: boolean | undefined;
  readonly disable?: boolean | undefined;
  readonly self?: boolean | undefined;
}

/** Whether to enable. @throws UsageError unless exactly one action and one node are given */
export function requireSwitch({ enable, disable, self }: NodeSwitch, args: readonly string[]): boolean {
  if ((enable === true) === (disable === true))
    throw new UsageError("Either the '-enable' or '-disable' flag must be set");
  requireNode({ self }, args);
  return enable === true;
}

/** @throws UsageError unless exactly one node is given */
export function requireNode({ self }: NodeSwitch, args: readonly string[]): void {
  if (args.length !== (self === true ? 0 : 1))
    throw new UsageError("Node ID must be specified if -self isn't being used");
}

/** Full ID of the selected node. @throws an `Error` if there is no single match */
export async function resolveChosenNode(
  client: ApiClient,
  { self }: NodeSwitch,
  args: readonly string[],
): Promise<string> {
  const id = self === true ? await fetchOwnNodeId(client) : (args[0] ?? '');
  if (id === '') throw new Error(TOO_SHORT);
  return resolveNodeId(client, id);
}
