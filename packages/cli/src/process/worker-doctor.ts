import { invoke } from '../dispatch/invoke.js';
import { createDoctor } from '../doctor/doctor.js';
import { withPrintableText } from '../format/control-characters.js';
import type { CommandEntry } from '../shared/command-group.js';
import { withProcessIo } from './process-io.js';

const ENTRY: CommandEntry = {
  program: 'steppe-worker',
  name: 'doctor',
  synopsis: '',
  load: () => Promise.resolve(createDoctor({ name: 'steppe-worker' })),
};

/** Runs `steppe-worker doctor` with the words after its name, without the table of commands. @returns the exit code */
export const runWorkerDoctor = (words: readonly string[]): Promise<number> =>
  withProcessIo(
    (io) => invoke(ENTRY, words, withPrintableText(io)),
    () => Promise.reject(new Error('doctor runs no agent')),
  );
