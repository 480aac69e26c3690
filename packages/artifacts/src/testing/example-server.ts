import { MockServer } from '@steppe/testing';
import type { RequestListener } from 'node:http';

/** Starts a mock server, and makes sure that downloads from it do not go to a proxy of this machine. */
export function startServer(listener: RequestListener): Promise<MockServer> {
  process.env['NO_PROXY'] = '*';
  return MockServer.start(listener);
}
