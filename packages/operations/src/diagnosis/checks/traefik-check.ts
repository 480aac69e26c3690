import { oneLine } from '@steppe/values/internal';
import { INGRESS } from '../subject.js';
import { given, type Check, type Outcome } from './check.js';

/** Finds an ingress whose version of Traefik has known security holes. */
export const TRAEFIK_CHECK: Check = {
  id: 'jobs.traefik',
  isOptional: true,
  applies: ({ region }) => region.domains?.traefik !== undefined,
  judge: ({ region }) => {
    const traefik = region.domains?.traefik;
    if (traefik === undefined) return [];
    return given(
      traefik,
      ({ version, replacement }): readonly Outcome[] => {
        if (replacement === undefined) return [];
        const cause = `It runs Traefik ${version}, and releases before ${replacement.release} have known security holes`;
        return [{ severity: 'warning', subject: INGRESS, cause, remedy: oneLine(replacement.advice) }];
      },
      INGRESS,
    );
  },
};
