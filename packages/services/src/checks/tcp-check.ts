import { abortable, sharedLookup } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { once } from 'node:events';
import { connect } from 'node:net';
import { failed, succeeded, type CheckOutcome, type CheckTarget } from './check-outcome.js';

/** Opens a connection and closes it again. */
export async function runTcpCheck({ host, port, signal }: CheckTarget): Promise<CheckOutcome> {
  // Not the `signal` option of `connect`, whose listener outlives the socket.
  const socket = connect({ host, port, lookup: sharedLookup });
  try {
    await abortable(once(socket, 'connect'), signal);
    return succeeded('nomad: tcp ok');
  } catch (error) {
    return failed(signal.aborted ? `connection to ${joinHostPort(host, port)} timed out` : errorMessage(error));
  } finally {
    socket.destroy();
  }
}
