import { replacementFor } from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import { installAdvice } from '../../ingress/traefik-update.js';
import { given, type Check, type Outcome } from './check.js';

const SUBJECT = 'ingress';

export const TRAEFIK_CHECK: Check = {
  id: 'jobs.traefik',
  applies: ({ region: { domains } }) => domains?.traefik !== undefined,
  judge: ({ region: { domains } }) =>
    domains?.traefik === undefined
      ? []
      : given(
          domains.traefik,
          ({ version, settings }): readonly Outcome[] => {
            const safe = replacementFor(version);
            if (safe === undefined) return [];
            const cause = `It runs Traefik ${version}, and releases before ${safe} have known security holes`;
            return [{ severity: 'warning', subject: SUBJECT, cause, remedy: oneLine(installAdvice(settings, safe)) }];
          },
          SUBJECT,
        ),
};
