import { empty, json } from '@steppe/http';
import type { StateReads } from '@steppe/region/internal';
import type { StateStore } from '@steppe/state';
import { MACHINES, NODE_EVICTIONS } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import type { MACHINES_API } from './contract.js';
import { MACHINE_BODY } from './requests.js';
import { encodeMachine } from './schemas.js';

interface MachineHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
}

export const machineHandlers = ({ reads, state }: MachineHandlersDeps): HandlersOf<typeof MACHINES_API> => ({
  list: async (request) => {
    const read = await readRows(reads, request, [{ table: MACHINES }, { table: NODE_EVICTIONS }]);
    const machines = read.value
      .rows(MACHINES)
      .map((row) => encodeMachine({ ...row, isEvicted: read.value.get(NODE_EVICTIONS, row.nodeId) !== undefined }));
    return json(machines, readHeaders(read));
  },
  write: async (request) => {
    const machine = await MACHINE_BODY.read(request);
    await state.transact((tx) => {
      // When a client also becomes a server, the key of its row changes from the node ID to the server ID.
      if (machine.serverId !== '' && tx.get(MACHINES, machine.nodeId) !== undefined)
        tx.delete(MACHINES, machine.nodeId);
      tx.put(MACHINES, machine);
    });
    return empty();
  },
  delete: async ({ path: { id = '' } }) => {
    await state.transact((tx) => {
      if (tx.get(MACHINES, id) !== undefined) tx.delete(MACHINES, id);
    });
    return empty();
  },
});
