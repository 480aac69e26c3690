import { errorFactory, type ErrorTable } from '@steppe/http';

const another = (role: string): string => `create one with "steppe join-token create -role=${role}"`;

export const JOIN_ERRORS = {
  CA_UNUSABLE: { status: 500 },
  CERTIFICATE_REQUEST_INVALID: { status: 400 },
  JOIN_TOKEN_MALFORMED: { status: 400 },
  JOIN_TOKEN_NOT_FOUND: { status: 404, text: 'join token not found' },
  JOIN_TOKEN_NEEDS_ACLS: {
    status: 400,
    text: 'join tokens for servers require ACLs: without them, every caller of the API could obtain the key of the CA',
  },
  JOIN_TOKEN_UNKNOWN: {
    status: 403,
    text: 'the join token is unknown: it belongs to another region, or expired more than a week ago',
  },
  JOIN_TOKEN_EXPIRED: {
    status: 403,
    text: (time: string, role: string) => `the join token expired at ${time}; ${another(role)}`,
  },
  JOIN_TOKEN_REVOKED: { status: 403, text: (time: string) => `the join token was revoked at ${time}` },
  JOIN_TOKEN_OUTDATED: {
    status: 403,
    text: (role: string) => `the join token ended when the region's CA changed; ${another(role)}`,
  },
  JOIN_TOKEN_WRONG_ROLE: {
    status: 403,
    text: (has: string, asked: string) =>
      `the join token has the wrong role: it is for a ${has}, not for a ${asked}; ${another(asked)}`,
  },
  JOIN_TOKEN_BEFORE_PURGE: {
    status: 403,
    text: `the join token is older than the purge of a node with this ID or name; ${another('client')}`,
  },
  NODE_EVICTED: {
    status: 403,
    text: 'this machine was evicted, and can only return as a new node',
  },
  SERVER_NAME_TAKEN: {
    status: 409,
    text: (name: string, address: string) => `a live server at ${address} already has the name "${name}"`,
  },
  NODE_NAME_TAKEN: {
    status: 409,
    text: (name: string, id: string) => `the node ${id} already has the name "${name}", and is not down`,
  },
  RENEWAL_REFUSED: { status: 403, text: 'the node is unknown in this region, was purged, or has another secret' },
  STATE_UNCONFIRMED: {
    status: 503,
    text: 'the server cannot check credentials while its region has no quorum; try again',
  },
  TLS_REQUIRED: { status: 400, text: 'machines can join only by HTTPS, directly at a server that has tls.http' },
} as const satisfies ErrorTable;

export const joinError = errorFactory(JOIN_ERRORS);
