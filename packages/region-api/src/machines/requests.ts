import { flag, text } from '@steppe/domain';
import { wireSchema } from '@steppe/domain/internal';
import { apiError, jsonBody } from '@steppe/http';
import { decodedBody } from '@steppe/http/internal';
import { isSshDestination } from '@steppe/values/internal';
import { MACHINE_REQUEST } from './schemas.js';

const MAX_BYTES = 2_048;
const ID = /^(?:[\da-f-]{36})?$/;

const MACHINE_WIRE = wireSchema({
  serverId: text('ServerID'),
  nodeId: text('NodeID'),
  name: text('Name'),
  destination: text('Destination'),
  login: text('Login'),
  isRemoved: flag('Removed'),
});

export const MACHINE_BODY = decodedBody(
  MACHINE_REQUEST,
  (body) => {
    const machine = MACHINE_WIRE.decode(jsonBody(body), 'Request');
    const { serverId, nodeId, destination, login, isRemoved } = machine;
    if (serverId + nodeId === '' || !ID.test(serverId) || !ID.test(nodeId))
      throw apiError('BODY_INVALID', 'ServerID, NodeID or both must be given, as full IDs');
    if (isRemoved && serverId === '') throw apiError('BODY_INVALID', 'Removed needs a ServerID');
    // The values are checked, because other people's workstations pass them to ssh.
    if (![destination, login].every((each) => each === '' || isSshDestination(each)))
      throw apiError('BODY_INVALID', 'Destination and Login must be like root@10.0.0.11 or me@host:2222');
    return machine;
  },
  { limits: { maxBytes: MAX_BYTES } },
);
