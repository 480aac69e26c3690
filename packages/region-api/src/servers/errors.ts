import { errorFactory, type ErrorTable } from '@steppe/http';
import { goQuote } from '@steppe/values';

export const SERVER_ERRORS = {
  AUTOPILOT_CONFIG_INVALID: { status: 400, text: (reason: string) => `Error parsing autopilot config: ${reason}` },
  PEER_ADDRESS_UNSUPPORTED: {
    status: 400,
    text: 'Removing a peer by address is not supported in the current raft protocol version',
  },
  PEER_ID_MISSING: { status: 400, text: "Must specify the peer's ID to remove" },
  PEER_RUNNING: {
    status: 400,
    text: (id: string) => `server ${goQuote(id)} is running: it is removed when it stops`,
  },
  PEER_UNKNOWN: {
    status: 500,
    level: 'debug',
    text: (id: string) => `id ${goQuote(id)} was not found in the Raft configuration`,
  },
  SUCCESSOR_ADDRESS_INVALID: { status: 400, text: 'address must be in IP:port format: not an ip:port' },
  SUCCESSOR_AMBIGUOUS: { status: 400, text: 'must specify either id or address' },
  SUCCESSOR_ID_INVALID: { status: 400, text: (reason: string) => `id must be a uuid: ${reason}` },
  SUCCESSOR_MISSING: { status: 400, text: 'must specify id or address' },
  SUCCESSOR_UNKNOWN: {
    status: 400,
    text: (by: 'id' | 'address', value: string) => `${by} ${goQuote(value)} was not found in the Raft configuration`,
  },
  SUCCESSOR_UNREACHABLE: {
    status: 500,
    text: (id: string, reason: string) => `failed to transfer leadership to server ${id}: ${reason}`,
  },
} as const satisfies ErrorTable;

export const serverError = errorFactory(SERVER_ERRORS);
