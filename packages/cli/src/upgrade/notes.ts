import type { Job } from '@steppe/api';
import { hasFaultyHelper } from '@steppe/apps/internal';
import { isIngress } from '@steppe/domain/internal';
import { APP_NOTES } from './app-notes.js';
import { DEFAULT_NOTES, VAULT_NOTE } from './default-notes.js';
import { PROXY_NOTE, RUN_NOTE } from './driver-notes.js';
import { EXTENSION_NOTE } from './extension-notes.js';
import type { JobNote, Machine, Note } from './note.js';

const RENEWAL_NOTE: Note<Job> = {
  version: '0.7.0',
  applies: (job) => isIngress(job.Namespace, job.ID) || hasFaultyHelper(job),
  isGeneral: true,
  text: 'After the last agent, the upgrade renews these jobs. The ingress then refuses requests for a few seconds, and so does an app with one instance and no canary. To choose the time, pass -jobs=false, and later run `steppe upgrade -jobs`.',
};

/** The most harmful are first. */
export const JOB_NOTES: readonly JobNote[] = [RENEWAL_NOTE, RUN_NOTE, ...DEFAULT_NOTES, ...APP_NOTES];

/** The most harmful are first. */
export const MACHINE_NOTES: readonly Note<Machine>[] = [EXTENSION_NOTE, VAULT_NOTE, PROXY_NOTE];
