import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

/** Takes over requests for another protocol, from the event `upgrade` of a server. @returns whether it does */
export type UpgradeHandler = (request: IncomingMessage, socket: Duplex, head: Buffer) => boolean;
