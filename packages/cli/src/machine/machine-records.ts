import { savedConnection } from '@steppe/setup';
import { rememberMachine } from '@steppe/setup/internal';
import { errorMessage } from '@steppe/values';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient } from '../shared/command.js';
import { sharesCa } from './cluster.js';
import { resolveDestination, type Workstation } from './destinations.js';
import type { Machine } from './machines.js';

/**
 * Adds a machine to the saved connection, unless that connection is for another cluster. An upgrade can then find the
 * machine even if the region has no leader.
 */
export function rememberDestination({ destination, facts }: Machine, { environment }: CliIo): void {
  if (sharesCa(facts, savedConnection(environment)?.caCert)) rememberMachine(destination, environment);
}

/**
 * Stores a machine's SSH destination in the region, so that other workstations can upgrade and remove it. A failure is
 * only a warning.
 */
export async function recordMachine(machine: Machine, workstation: Workstation): Promise<void> {
  const { destination, facts } = machine;
  const { io } = workstation;
  rememberDestination(machine, io);
  if (!sharesCa(facts, connectionOf({ flags: {}, io }).caCert)) return;
  try {
    const { login } = await resolveDestination(destination, workstation);
    const record = {
      Name: (facts.server ?? facts.client)?.name ?? '',
      ServerID: facts.serverId,
      NodeID: facts.nodeId,
      Destination: destination,
      Login: login,
    };
    await createCommandClient({ flags: {}, io }).put('/v1/steppe/machines', {}, record);
  } catch (error) {
    warnTo(io)(
      `Other workstations do not know ${destination}, because the region has not stored it: ${errorMessage(error)}. To store it, repeat this command with a management token that reaches the servers.`,
    );
  }
}
