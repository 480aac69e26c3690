import { FAULTY_HELPER } from '@steppe/apps/internal';
import { shorten } from '@steppe/values';
import { valueOf } from '../facts/fact.js';
import type { AppFacts } from '../facts/region-reader.js';
import { given, type Check, type Outcome } from './check.js';

const OUTPUT =
  'Run `steppe deploy -output` of this version, copy the printed `meta` block into your job file, and run that file.';

function findingsOf({ namespace, id, hasJobFile, hasFaultyHelper }: AppFacts): readonly Outcome[] {
  const subject = `app ${shorten(id)} in ${namespace}`;
  const cause = `With one request, ${FAULTY_HELPER}`;
  const finding: Outcome = {
    severity: 'critical',
    subject,
    cause,
    remedy: hasJobFile ? OUTPUT : 'Run `steppe upgrade -jobs`.',
  };
  return given(hasFaultyHelper, (isFaulty) => (isFaulty ? [finding] : []), subject);
}

export const APP_CHECK: Check = {
  id: 'jobs.apps',
  applies: ({ region: { apps } }) => apps !== undefined && valueOf(apps)?.length !== 0,
  judge: ({ region }) => given(region.apps ?? { value: [] }, (apps) => apps.flatMap(findingsOf)),
};
