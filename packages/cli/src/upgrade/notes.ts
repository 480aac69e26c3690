import type { Job } from '@steppe/api';
import { BACKUPS_JOB } from '../backups/stored-secrets.js';
import { APP_NOTES } from './app-notes.js';
import { DEFAULT_NOTES, VAULT_NOTE } from './default-notes.js';
import { PROXY_NOTE, RUN_NOTE } from './driver-notes.js';
import { EXTENSION_NOTE } from './extension-notes.js';
import type { JobNote, Machine, Note } from './note.js';

const BACKUPS_NOTE: Note<Job> = {
  version: '0.7.0',
  applies: ({ Namespace, ID }) => Namespace === BACKUPS_JOB.namespace && ID === BACKUPS_JOB.id,
  isGeneral: true,
  text: 'The job of 0.6.0 can delete a complete backup if the storage fails a read, and an upgrade does not replace it. Run `steppe backups enable` of this version.',
};

/** The most harmful are first. */
export const JOB_NOTES: readonly JobNote[] = [BACKUPS_NOTE, RUN_NOTE, ...DEFAULT_NOTES, ...APP_NOTES];

/** The most harmful are first. */
export const MACHINE_NOTES: readonly Note<Machine>[] = [EXTENSION_NOTE, VAULT_NOTE, PROXY_NOTE];
