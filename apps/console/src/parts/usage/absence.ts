import { UnexpectedResponse } from '@steppe/api';

const REASONS: Readonly<Record<string, string>> = {
  NODE_UNREACHABLE: 'The node is unreachable, so its usage is unknown.',
  RPC_UNREACHABLE: 'The agent that keeps this history is unreachable.',
  NODE_UNKNOWN: 'The node is no longer registered.',
  ALLOC_UNKNOWN: 'The node no longer has this allocation.',
};

/** Whether only another token can make the request succeed. */
export const isRefused = (error: unknown): boolean => error instanceof UnexpectedResponse && error.status === 403;

/** Why a usage history could not be read. */
export function absenceOf(error: unknown): string {
  if (!(error instanceof UnexpectedResponse)) return 'The agent cannot be reached.';
  if (error.status === 403) return 'Your token does not allow reading this usage.';
  const reason = REASONS[error.code];
  if (reason !== undefined) return reason;
  return `Usage is unavailable: ${error.body.trim().slice(0, 200) || `status ${error.status}`}`;
}
