import { withErrorPrefix } from '@steppe/values/internal';
import { displayId, orNone } from '../format/cells.js';
import { formatTable } from '../format/columns.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { agentsOf, readInventory, type RegionMachine } from './inventory.js';

const TITLES = ['ID', 'Name', 'Roles', 'State', 'Version', 'Address', 'Outer Address', 'SSH'];

export const machineList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the machines of the region with their roles, addresses and SSH destinations. A machine with a server and a client has one row.',
  run: async ({ flags, io }) => {
    const machines = await withErrorPrefix('Error querying machines: ', () => readInventory({ flags, io }));
    io.writeOut(formatted(flags, machines.map(summarize)) ?? `${machineTable(machines)}\n`);
    return 0;
  },
});

export const machineTable = (machines: readonly RegionMachine[]): string =>
  formatTable(
    TITLES,
    machines
      .map(summarize)
      .map(({ ServerID, NodeID, Name, Roles, State, Version, Address, OuterAddress, SSH }) => [
        displayId(ServerID || NodeID, false),
        Name,
        Roles.join(','),
        ...[State, Version, Address, OuterAddress, SSH].map(orNone),
      ]),
  );

function summarize(machine: RegionMachine) {
  const { name, server, client, record } = machine;
  // Where the server and the client differ, both values appear, in the order of the roles.
  const both = (key: 'state' | 'version' | 'address' | 'outerAddress'): string =>
    [...new Set(agentsOf(machine).map((agent) => agent[key]))].filter(Boolean).join(',');
  return {
    Name: name,
    Roles: [server && 'server', client && 'client'].filter((role) => role !== undefined),
    State: both('state'),
    Version: both('version'),
    Address: both('address'),
    OuterAddress: both('outerAddress'),
    SSH: record?.Destination ?? '',
    ServerID: server?.id ?? '',
    NodeID: client?.id ?? '',
  };
}
