import { errorMessage } from '@steppe/domain';
import { connect } from 'node:net';
import type { CheckOutcome, CheckTarget } from './check-outcome.js';
import { failed, succeeded } from './check-outcome.js';

/** Opens a connection and closes it again. */
export function runTcpCheck({ host, port, signal }: CheckTarget): Promise<CheckOutcome> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal });
    const end = (outcome: CheckOutcome): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.once('connect', () => end(succeeded('nomad: tcp ok')));
    socket.once('error', (error) =>
      end(failed(signal.aborted ? `connection to ${host}:${port} timed out` : errorMessage(error))),
    );
  });
}
