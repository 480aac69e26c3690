// This module combines the status of an app with what the ingress reports about it.
import type { ApiClient, AppTraffic } from '@steppe/api';
import { PRIVATE_PORT, privateHost } from '#ingress-job';
import { helperWarnings } from '../earlier/helper-version.js';
import { readIngress } from '../ingress/ingress-status.js';
import type { AppState } from '../record/app-state.js';
import { readTraffic } from './app-requests.js';
import { readAppStatus, type AppStatus } from './app-status.js';
import { checkDomains, withDomains } from './domain-health.js';
import { askFailingApps, UNCOUNTED, withFailingRequests } from './failing-requests.js';
import { hasPrivatePort, privatePortWarnings } from './private-port.js';

/** The status as `app status -json` prints it. */
export type ShownStatus = AppStatus & {
  readonly PrivateAddress: string;
  readonly NodeVersion: string;
  /** Whether only the region's machines can reach the app's `Addresses`. */
  readonly HasPrivatePort: boolean;
  /** The recent traffic, or `null` if the ingress logs no requests of the app or cannot be asked. */
  readonly Traffic: AppTraffic | null;
  /** The reason why the ingress cannot be asked, or an empty string. */
  readonly TrafficProblem: string;
};

interface AppReport {
  readonly status: ShownStatus;
  readonly warnings: readonly string[];
}

/**
 * Reads the status of an app, and the warnings about it.
 * @throws APP_NOT_FOUND
 */
export async function readAppReport(client: ApiClient, app: AppState): Promise<AppReport> {
  const { name, namespace, job } = app;
  const [own, ingress] = await Promise.all([readAppStatus(client, app), readIngress(client, { namespace })]);
  const [findings, failing] = await Promise.all([
    checkDomains(ingress, { name, namespace, domains: own.Domains }),
    askFailingApps(client, ingress, namespace),
  ]);
  const isServed = ingress.Namespaces.includes(namespace);
  const exposures = await privatePortWarnings(client, job, isServed);
  const isReachable = isServed && ingress.HasController && own.Processes.some(({ Name }) => Name === 'web');
  const uncounted =
    isReachable && ingress.Counters?.Enabled === false ? [`${UNCOUNTED}; \`steppe doctor\` shows what to do`] : [];
  return {
    status: {
      ...withFailingRequests(withDomains(own, findings), failing),
      NodeVersion: app.spec?.runtime.node ?? '',
      HasPrivatePort: hasPrivatePort(job, isServed) && exposures.length === 0,
      PrivateAddress: isReachable ? `http://${privateHost(namespace, name)}:${PRIVATE_PORT}` : '',
      ...(await readTraffic(client, ingress, app)),
    },
    warnings: [
      ...(job === undefined ? [] : helperWarnings(job)),
      ...findings.map(({ text }) => text),
      ...exposures,
      ...uncounted,
    ],
  };
}
