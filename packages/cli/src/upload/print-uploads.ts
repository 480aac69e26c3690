import type { ApiClient } from '@steppe/api';
import { sendUploads, type Upload } from '#workstation';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';

/** Sends uploads, and shows their progress. */
export const sendAndPrint = (client: ApiClient, uploads: readonly Upload[], io: CliIo): Promise<void> =>
  sendUploads({ client, report: eventPrinter(io) }, uploads);
