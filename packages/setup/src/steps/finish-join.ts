import { rmSync } from 'node:fs';
import { saveConnection } from '../connection/save-connection.js';
import type { SetupHost } from '../machine/setup-host.js';
import { formatEndpoint } from '../plan/endpoint.js';
import { ownApi, type Installation } from './installation.js';

/** The last step of `join`, which `start` takes after an interruption. */
export function finishJoin(installation: Installation, host: SetupHost): void {
  const { layout } = installation;
  const { trust, ...own } = ownApi(installation);
  const address = `https://${formatEndpoint(own)}`;
  saveConnection({ address, ca: trust.ca, tlsServerName: trust.name, token: '', layout }, host);
  rmSync(layout.pendingJoin, { force: true });
}
