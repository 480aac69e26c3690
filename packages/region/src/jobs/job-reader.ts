import type { AdmissionReader, JobReader } from '@steppe/extension';
import type { StateStore } from '@steppe/state';
import { RecordingReader } from './admission/recording-reader.js';

/** Reads jobs as admission rules do, but from the newest state at each call. */
export function createJobReader({ state }: { readonly state: Pick<StateStore, 'snapshot'> }): JobReader {
  const newest = (): AdmissionReader => new RecordingReader(state.snapshot()).reader;
  return { jobs: (namespace) => newest().jobs(namespace), job: (namespace, id) => newest().job(namespace, id) };
}
