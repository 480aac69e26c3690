import { oneLine } from '@steppe/values/internal';
import { given, type Check, type Outcome } from './check.js';

const SUBJECT = 'ingress';

export const TRAEFIK_CHECK: Check = {
  id: 'jobs.traefik',
  isOptional: true,
  applies: ({ region: { domains } }) => domains?.traefik !== undefined,
  judge: ({ region: { domains } }) =>
    domains?.traefik === undefined
      ? []
      : given(
          domains.traefik,
          ({ version, replacement }): readonly Outcome[] => {
            if (replacement === undefined) return [];
            const cause = `It runs Traefik ${version}, and releases before ${replacement.release} have known security holes`;
            return [{ severity: 'warning', subject: SUBJECT, cause, remedy: oneLine(replacement.advice) }];
          },
          SUBJECT,
        ),
};
