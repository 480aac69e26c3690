import { UnexpectedResponse } from '@steppe/api';

const TOO_OLD = 'This version of the agent keeps no usage history. Upgrade it to see charts.';

const REASONS: Readonly<Record<string, string>> = {
  NODE_UNREACHABLE: 'The node is unreachable, so its usage is unknown.',
  RPC_UNREACHABLE: 'The agent that keeps this history is unreachable.',
  NODE_UNKNOWN: 'The node is no longer registered.',
  ALLOC_UNKNOWN: 'The node no longer has this allocation.',
};

/** An older server takes the route of a job's history for the ID of a job, which it does not find. */
const isUnknownRoute = ({ status, code }: UnexpectedResponse): boolean =>
  status === 404 && !/^(ALLOC|NODE)_/.test(code);

/** Whether only another token or an upgrade can make the request succeed. */
export const isRefused = (error: unknown): boolean =>
  error instanceof UnexpectedResponse && (error.status === 403 || isUnknownRoute(error));

/** Why a usage history could not be read. */
export function absenceOf(error: unknown): string {
  if (!(error instanceof UnexpectedResponse)) return 'The agent cannot be reached.';
  if (error.status === 403) return 'Your token does not allow reading this usage.';
  const reason = REASONS[error.code];
  if (reason !== undefined) return reason;
  if (isUnknownRoute(error)) return TOO_OLD;
  return `Usage is unavailable: ${error.body.trim().slice(0, 200) || `status ${error.status}`}`;
}
