import type { Job } from '@steppe/api';
import { hasFaultyHelper, hazardOf, ingressSettingsOf } from '@steppe/apps/internal';
import { isIngress } from '@steppe/domain/internal';
import { APP_NOTES } from './app-notes.js';
import { DEFAULT_NOTES, VAULT_NOTE } from './default-notes.js';
import { PROXY_NOTE, RUN_NOTE } from './driver-notes.js';
import { EXTENSION_NOTE } from './extension-notes.js';
import type { JobNote, Machine, Note } from './note.js';

function isUnsafeIngress(job: Job): boolean {
  const settings = isIngress(job.Namespace, job.ID) ? ingressSettingsOf(job) : undefined;
  return settings !== undefined && hazardOf(settings) !== undefined;
}

const SANDBOX_NOTE: JobNote = {
  version: '0.7.0',
  applies: (job, { ingressLacksSandbox }) => ingressLacksSandbox && isUnsafeIngress(job),
  text: 'It keeps running, but any job that it serves can take a domain. It cannot be changed or renewed, because its controller needs the sandbox, which its node lacks. Run that agent as root on Linux, or move it with `steppe ingress enable -node=NODE`.',
};

const RENEWAL_NOTE: Note<Job> = {
  version: '0.7.0',
  applies: (job) => isUnsafeIngress(job) || hasFaultyHelper(job),
  isGeneral: true,
  text: 'After the last agent, the upgrade renews these jobs, because they have known faults. The ingress then refuses requests for a few seconds, and so does an app with one instance and no canary. To choose the time, pass -jobs=false, and later run `steppe upgrade -jobs`.',
};

const COUNTERS_NOTE: Note<Job> = {
  version: '0.7.0',
  applies: (job) =>
    isIngress(job.Namespace, job.ID) &&
    ingressSettingsOf(job)?.controller?.countsRequests !== true &&
    !isUnsafeIngress(job),
  isGeneral: true,
  text: 'It does not count failed requests, so errors of apps go unnoticed. After the last agent, run `steppe ingress enable -namespace=NAME` with a namespace that it serves, which restarts it.',
};

/** The notes about jobs, with the most harmful changes first. */
export const JOB_NOTES: readonly JobNote[] = [
  SANDBOX_NOTE,
  RENEWAL_NOTE,
  COUNTERS_NOTE,
  RUN_NOTE,
  ...DEFAULT_NOTES,
  ...APP_NOTES,
];

/** The notes about machines, with the most harmful changes first. */
export const MACHINE_NOTES: readonly Note<Machine>[] = [EXTENSION_NOTE, VAULT_NOTE, PROXY_NOTE];
