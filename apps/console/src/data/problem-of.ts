import { ConnectionFailed, UnexpectedResponse } from '@steppe/api';
import { sentence } from '../parts/sentence.js';
import { capitalized } from './message-text.js';
import { token } from './session.js';
import { hasAcl } from './use-allowed.js';

/** Reasons whose text is that of Nomad's API, by their code. */
const KNOWN: Readonly<Record<string, string>> = {
  NODE_UNREACHABLE: 'The node is not connected to the servers.',
  SERVER_ONLY: 'The agent that serves this page is not a server.',
  RPC_UNREACHABLE: 'The request could not be forwarded: the target agent is unreachable.',
  NO_LEADER: 'The region has no leader.',
  REGION_UNKNOWN: 'No server of this region can be reached.',
};

/** Objects that the servers delete by themselves, by the word in their errors. */
const COLLECTED: ReadonlyMap<string, string> = new Map([
  ['job not found', 'job'],
  ['alloc not found', 'allocation'],
  ['eval not found', 'evaluation'],
  ['node not found', 'node'],
]);

/** Why a read failed. */
export const failureOf = (error: unknown): { readonly problem: string; readonly status?: number } => ({
  problem: problemOf(error),
  ...(error instanceof UnexpectedResponse ? { status: error.status } : {}),
});

/** Turns a list such as `policy 0 invalid: 2 errors occurred: * a * b` into sentences. Any other text stays as it is. */
function sentencesIn(text: string): string {
  const [head = '', ...items] = text.split('\n\t* ');
  if (!/^[a-z ]+ 0 invalid: \d+ errors? occurred:$/.test(head)) return text;
  return items.map((item) => sentence(capitalized(item.trim().replace(/^failed to parse rules: /, '')))).join('\n');
}

/** A message for users, for any error. */
export function problemOf(error: unknown): string {
  if (error instanceof ConnectionFailed) return 'The agent cannot be reached.';
  if (error instanceof UnexpectedResponse) {
    const known = KNOWN[error.code];
    if (known !== undefined) return known;
    const text = error.body.trim();
    if (['NAMESPACE_REFUSED', 'ACL_LAST_MANAGEMENT_TOKEN'].includes(error.code)) return sentence(capitalized(text));
    const missing = COLLECTED.get(text);
    if (missing !== undefined) return `This ${missing} does not exist. It may have been purged or garbage collected.`;
    if (text === 'Permission denied' && hasAcl)
      return token() === '' ? 'A token is required.' : 'Your token does not allow this.';
    return sentencesIn(text) || `The agent responded with status ${error.status}.`;
  }
  return error instanceof Error && error.message !== '' ? error.message : 'The agent cannot be reached.';
}
