// The status of an app, together with what the ingress does for it.
import type { ApiClient, AppTraffic } from '@steppe/api';
import { PRIVATE_PORT, privateHost } from '#ingress-job';
import { judgeHelper } from '../earlier/helper-version.js';
import { readIngress } from '../ingress/ingress-status.js';
import type { AppState } from '../record/app-state.js';
import { readTraffic } from './app-requests.js';
import { readAppStatus, type AppStatus } from './app-status.js';
import { judgeDomains, withDomains } from './domain-health.js';
import { hasPrivatePort, judgePrivatePort } from './private-port.js';

/** As `app status -json` prints it. */
export type ShownStatus = AppStatus & {
  readonly PrivateAddress: string;
  readonly NodeVersion: string;
  /** Whether only the region's machines reach its `Addresses`. */
  readonly HasPrivatePort: boolean;
  /** `null` if the ingress logs no requests of the app, or cannot tell. */
  readonly Traffic: AppTraffic | null;
  /** Why it cannot tell, or empty. */
  readonly TrafficProblem: string;
};

interface AppReport {
  readonly status: ShownStatus;
  readonly warnings: readonly string[];
}

/** @throws APP_NOT_FOUND */
export async function readAppReport(client: ApiClient, app: AppState): Promise<AppReport> {
  const { name, namespace, job } = app;
  const [own, ingress] = await Promise.all([readAppStatus(client, app), readIngress(client, { namespace })]);
  const findings = await judgeDomains(ingress, { name, namespace, domains: own.Domains });
  const isServed = ingress.Namespaces.includes(namespace);
  const exposures = await judgePrivatePort(client, job, isServed);
  const isReachable = isServed && ingress.HasController && own.Processes.some(({ Name }) => Name === 'web');
  return {
    status: {
      ...withDomains(own, findings),
      NodeVersion: app.spec?.runtime.node ?? '',
      HasPrivatePort: hasPrivatePort(job, isServed) && exposures.length === 0,
      PrivateAddress: isReachable ? `http://${privateHost(namespace, name)}:${PRIVATE_PORT}` : '',
      ...(await readTraffic(client, ingress, app)),
    },
    warnings: [...(job === undefined ? [] : judgeHelper(job)), ...findings.map(({ text }) => text), ...exposures],
  };
}
