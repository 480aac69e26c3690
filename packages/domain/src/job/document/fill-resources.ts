import { merged, numberIn, type DocumentBlock } from './job-document.js';

/** Defaults for a task's resources. A task that reserves whole cores gets no default `cpu`. */
export const fillResources = (given: DocumentBlock = {}): DocumentBlock =>
  numberIn(given, 'Cores') > 0 ? merged({ CPU: 0 }, given) : given;
