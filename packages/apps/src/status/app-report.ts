// The status of an app, together with what the ingress does for it.
import type { ApiClient } from '@steppe/api';
import { mapLimit } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { judgeHelper } from '../earlier/helper-version.js';
import { ingressWarnings } from '../ingress/domain-check.js';
import { readIngress, type IngressView } from '../ingress/ingress-status.js';
import { PRIVATE_PORT, privateHost } from '../ingress/layout.js';
import {
  askCertificate,
  certificateProblem,
  isOrderWaiting,
  ORDER_IS_WAITING,
} from '../ingress/presented-certificate.js';
import { leavesOutDomains, shareWarnings } from '../ingress/share-problems.js';
import type { AppState } from '../record/app-state.js';
import { readAppStatus, type AppStatus } from './app-status.js';

/** As `app status -json` prints it. */
export type ShownStatus = AppStatus & { readonly PrivateAddress: string; readonly NodeVersion: string };

interface AppReport {
  readonly status: ShownStatus;
  /** It asks the ingress for each certificate, which can take seconds. */
  readonly readWarnings: () => Promise<readonly string[]>;
}

/** @throws APP_NOT_FOUND */
export async function readAppReport(client: ApiClient, app: AppState): Promise<AppReport> {
  const { name, namespace, job } = app;
  const [own, ingress] = await Promise.all([readAppStatus(client, app), readIngress(client, { namespace })]);
  const isServed = ingress.Namespaces?.includes(namespace) === true;
  const isReachable = isServed && ingress.HasController && own.Processes.some(({ Name }) => Name === 'web');
  return {
    status: {
      ...own,
      NodeVersion: app.spec?.runtime.node ?? '',
      PrivateAddress: isReachable ? `http://${privateHost(namespace, name)}:${PRIVATE_PORT}` : '',
    },
    readWarnings: async () => [
      ...(job === undefined ? [] : judgeHelper(job)),
      ...ingressWarnings(ingress, { name, namespace, domains: own.Domains }),
      ...shareWarnings(ingress, namespace, name),
      ...(isServed && ingress.Address !== ''
        ? await readCertificateWarnings(ingress, own.Domains, leavesOutDomains(ingress, namespace, name))
        : []),
    ],
  };
}

async function readCertificateWarnings(
  { Address }: IngressView,
  domains: readonly string[],
  isOverShare: boolean,
): Promise<readonly string[]> {
  const warnings = await mapLimit(domains, 32, async (domain) => {
    try {
      const validity = await askCertificate(Address, domain);
      const problem = certificateProblem(validity, Date.now());
      if (problem !== undefined && (await isOrderWaiting(Address, domain)))
        return [`the domain ${domain} ${problem}, and ${ORDER_IS_WAITING}`];
      if (validity === null && isOverShare)
        return [`the domain ${domain} is not served, and may be among those that are left out`];
      return problem === undefined ? [] : [`the domain ${domain} ${problem}; \`steppe doctor\` shows what to do`];
    } catch (error) {
      return [`the certificate of ${domain} could not be checked: ${errorMessage(error)}`];
    }
  });
  return warnings.flat();
}
