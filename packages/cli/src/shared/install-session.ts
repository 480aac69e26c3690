import type { ApiClient } from '@steppe/api';
import type { InstallSession } from '@steppe/operations/backups/internal';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from './cli-io.js';

/** Lets the installation of one of Steppe's own jobs print to the terminal, and end on Ctrl-C. */
export const createInstallSession = (client: ApiClient, io: CliIo): InstallSession => ({
  client,
  report: eventPrinter(io),
  print: (line) => io.writeOut(`${line}\n`),
  interruptibly: async (trial) => {
    const stop = new AbortController();
    const restore = io.onInterrupt(() => stop.abort(new Error('Interrupted before the test on the node had ended.')));
    try {
      return await trial(stop.signal);
    } finally {
      restore();
    }
  },
});
