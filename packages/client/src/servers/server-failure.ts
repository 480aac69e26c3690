import { isEvictionRefusal } from '@steppe/domain/internal';
import { errorMessage, isSteppeError } from '@steppe/values';

/** Whether the server replied that it does not know this node. */
export const isNodeNotFound = (error: unknown): boolean => errorMessage(error).includes('node not found');

/** Whether the servers demand a valid introduction token from this node. */
export const isNotAdmitted = (error: unknown): boolean => isSteppeError(error, 'NODE_INTRODUCTION_REFUSED');

/** Whether the servers refuse this machine, because another one may run as its node. */
export const isHeldBack = (error: unknown): boolean =>
  isSteppeError(error, 'NODE_IN_USE') || isSteppeError(error, 'NODE_COPIED');

/** Whether the region has no leader at the moment. */
export const isNoLeader = (error: unknown): boolean => errorMessage(error).includes('No cluster leader');

/** Whether the request never reached a server, so that sending it to another one cannot repeat it. */
export const isUnsent = (error: unknown): boolean =>
  isSteppeError(error, 'RPC_PEER_REFUSED') ||
  (isSteppeError(error, 'RPC_UNREACHABLE') && 'wasSent' in error.detail && error.detail.wasSent === false);

/** Whether a server has said why it accepts no connection. One with closed ports says that beside the connection. */
export const isRefusal = (error: unknown): boolean =>
  isSteppeError(error, 'RPC_PEER_REFUSED') || isEvictionRefusal(errorMessage(error));

/** Whether every server will refuse the same request, however often it is sent. */
export const isPermanentlyRejected = (error: unknown): boolean =>
  ['RPC_MESSAGE_INVALID', 'RPC_MESSAGE_TOO_LARGE'].some((code) => isSteppeError(error, code));

/** The log level of a failed call. A node that the servers do not know is reported once, by its heartbeat loop. */
export const levelOfFailure = (error: unknown): 'debug' | 'warn' =>
  isSteppeError(error, 'NODE_SECRET_MISMATCH') ? 'debug' : 'warn';

const NO_CONNECTION = /^(?:ECONNREFUSED|EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|ENOTFOUND|EAI_AGAIN)$/;

/** Whether nothing has answered at the address. */
export const isUnreached = (error: unknown): boolean =>
  isSteppeError(error, 'RPC_UNREACHABLE') &&
  NO_CONNECTION.test(`${(error.cause as NodeJS.ErrnoException | undefined)?.code}`);
