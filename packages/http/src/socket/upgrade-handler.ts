import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

/** A listener for the `upgrade` event of a server. @returns whether it has taken over the socket */
export type UpgradeHandler = (request: IncomingMessage, socket: Duplex, head: Buffer) => boolean;
