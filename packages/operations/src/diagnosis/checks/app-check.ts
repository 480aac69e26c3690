import { FAULTY_HELPER } from '@steppe/apps/internal';
import { valueOf } from '../facts/fact.js';
import type { AppFacts } from '../facts/region-reader.js';
import { namespacedSubject } from '../subject.js';
import { given, type Check, type Outcome } from './check.js';

const REGENERATE_JOB_FILE =
  'Run `steppe deploy -output` of this version, copy the printed `meta` block into your job file, and run that file.';

function findingsOf({ namespace, id, hasJobFile, hasFaultyHelper }: AppFacts): readonly Outcome[] {
  const subject = namespacedSubject('app', namespace, id);
  const cause = `With one request, ${FAULTY_HELPER}`;
  const finding: Outcome = {
    severity: 'critical',
    subject,
    cause,
    remedy: hasJobFile ? REGENERATE_JOB_FILE : 'Run `steppe upgrade -jobs`.',
  };
  return given(hasFaultyHelper, (isFaulty) => (isFaulty ? [finding] : []), subject);
}

/** Finds apps whose jobs still run a helper with a known fault. */
export const APP_CHECK: Check = {
  id: 'jobs.apps',
  applies: ({ region: { apps } }) => apps !== undefined && valueOf(apps)?.length !== 0,
  judge: ({ region }) => given(region.apps ?? { value: [] }, (apps) => apps.flatMap(findingsOf)),
};
