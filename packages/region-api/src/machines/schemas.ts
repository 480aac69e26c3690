import { computed, described, encoderOf, field } from '@steppe/domain/internal';
import { FLAG, named, objectOf, TEXT } from '@steppe/http/schema';
import type { Unindexed } from '@steppe/state';
import type { MachineRecord } from '@steppe/state/internal';

const DESTINATION = described(TEXT, 'The argument for `ssh`, which may be an alias; empty if none is known.');
const LOGIN = described(TEXT, 'The user, host and port that the destination had on the workstation that stored it.');
const REMOVED = described(FLAG, 'Whether the other servers refuse its server.');

export const MACHINE = computed<Unindexed<MachineRecord> & { readonly isEvicted: boolean }>('MachineRecord')({
  Destination: field(DESTINATION, (machine) => machine.destination),
  Evicted: field(described(FLAG, 'Whether its node was evicted.'), (machine) => machine.isEvicted),
  Login: field(LOGIN, (machine) => machine.login),
  Name: field(TEXT, (machine) => machine.name),
  NodeID: field(TEXT, (machine) => machine.nodeId),
  Removed: field(REMOVED, (machine) => machine.isRemoved),
  ServerID: field(TEXT, (machine) => machine.serverId),
});
export const encodeMachine = encoderOf(MACHINE);

export const MACHINE_REQUEST = named(
  'MachineRequest',
  objectOf({}, { Destination: DESTINATION, Login: LOGIN, Name: TEXT, NodeID: TEXT, Removed: REMOVED, ServerID: TEXT }),
);
