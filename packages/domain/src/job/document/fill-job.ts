import { JOB_WIRE } from '../job.js';
import { fillBlock } from './fill-block.js';
import { fillGroup, hasUpdates } from './fill-group.js';
import {
  blockIn,
  isAbsent,
  merged,
  textIn,
  withBlock,
  withEach,
  type DocumentBlock,
  type JobDocument,
} from './job-document.js';

/**
 * Fills in all defaults of a job. Most of them are in the schemas. The files in this directory add those that depend on
 * the type of the job or on other blocks. Idempotent.
 */
export function fillJob(document: JobDocument): JobDocument {
  return fillBlock(JOB_WIRE, withDerivedDefaults(document));
}

/** Adds only the defaults that are not in the schemas. */
export function withDerivedDefaults(document: JobDocument): JobDocument {
  const named = merged(
    { Name: textIn(document, 'ID'), Namespace: 'default', Region: 'global', Type: 'service', Priority: 50 },
    document,
  );
  const job = hasUpdates(named) && isAbsent(named['Update']) ? { ...named, Update: {} } : named;
  const launched = withBlock(withBlock(job, 'Periodic', fillPeriodic), 'Multiregion', fillMultiregion);
  return withEach(launched, 'TaskGroups', (group) => fillGroup(group, job));
}

const fillPeriodic = (periodic: DocumentBlock): DocumentBlock => merged({ Specs: [] }, periodic);

const fillMultiregion = (multiregion: DocumentBlock): DocumentBlock => ({
  ...withEach(multiregion, 'Regions', (region) => merged({ Datacenters: [], Meta: {} }, region)),
  Strategy: blockIn(multiregion, 'Strategy') ?? {},
});
