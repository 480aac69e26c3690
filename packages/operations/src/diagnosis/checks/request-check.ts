import type { FailingApp } from '@steppe/api';
import { UNCOUNTED } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { describeFailures } from '@steppe/domain/apps/internal';
import { INGRESS, namespacedSubject } from '../subject.js';
import type { Check, Finding } from './check.js';

const REMEDIES = {
  errors:
    '`steppe app logs -namespace=NAMESPACE -name=APP` shows its output. If the last release is the cause, run `steppe app revert` in its project.',
  uncounted:
    'Run `steppe ingress enable -namespace=NAMESPACE`. That restarts the ingress, so requests fail for a few seconds.',
  unknown: '`steppe job logs -namespace=steppe-ingress -task=controller steppe-ingress` shows why.',
};

const failureFinding = (app: FailingApp): Finding => ({
  severity: 2 * app.Failures >= app.Requests ? 'critical' : 'warning',
  kind: 'errors',
  subject: namespacedSubject('app', app.Namespace, app.App),
  cause: describeFailures(app),
  remedy: REMEDIES.errors,
  values: { NAMESPACE: shellWord(app.Namespace), APP: shellWord(app.App) },
});

/** Finds the apps whose visitors get errors. It is a finding too if the ingress cannot tell, so that somebody is told. */
export const REQUEST_CHECK: Check = {
  id: 'jobs.requests',
  // `jobs.domains` reports an ingress that does not run, and one without a controller.
  applies: ({ region: { domains } }) =>
    domains?.Counters !== undefined && domains.Address !== '' && domains.HasController,
  judge: ({ region: { domains, failingApps = { value: [] } } }) => {
    const blind = (kind: 'uncounted' | 'unknown', cause: string): readonly Finding[] => {
      const values = { NAMESPACE: shellWord(domains?.Namespaces[0] ?? 'NAMESPACE') };
      return [{ severity: 'warning', kind, subject: INGRESS, cause, remedy: REMEDIES[kind], values }];
    };
    if (domains?.Counters?.Enabled !== true) return blind('uncounted', `Errors of apps go unnoticed: ${UNCOUNTED}`);
    if ('value' in failingApps) return failingApps.value.map(failureFinding);
    return blind('unknown', `It cannot tell whether the requests of apps fail: ${failingApps.missing}`);
  },
};
