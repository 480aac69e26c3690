import { isClientTerminal } from '@steppe/domain/internal';
import { JOBS, type StateReader } from '@steppe/state';
import { APPS, CSI_VOLUMES, HOST_VOLUMES, VARIABLES } from '@steppe/state/internal';
import { readApp } from '../apps/read-app.js';
import { allocationsOfJob } from '../scheduling/job-rows.js';
import { unreadableIn } from '../unreadable/unreadable-rows.js';

interface Content {
  readonly what: string;
  readonly example: string;
  /** The arguments of the `steppe` command that removes one of these objects. */
  readonly command: string;
}

/**
 * Lists what the deletion of a namespace would orphan. Its other rows belong to these objects, or are garbage
 * collected.
 */
export function contentsOfNamespace(reader: StateReader, namespace: string): readonly Content[] {
  const [range, flag] = [{ prefix: `${namespace}/` }, `-namespace=${namespace}`];
  const jobs = [...reader.range(JOBS, range)];
  const active = jobs.find(
    (job) => job.status !== 'dead' || ![...allocationsOfJob(reader, job)].every(isClientTerminal),
  );
  const app = [...reader.range(APPS, range)].find((row) => readApp(reader, row) !== undefined);
  const hostVolume = reader.rows(HOST_VOLUMES).find((volume) => volume.namespace === namespace);
  const [csiVolume] = reader.range(CSI_VOLUMES, range);
  const [variable] = reader.range(VARIABLES, range);
  const unreadable = [JOBS, APPS, CSI_VOLUMES]
    .flatMap((table) => unreadableIn(reader, table))
    .find(({ key }) => key.startsWith(range.prefix));
  // Terraform's provider retries if the message contains `has non-terminal jobs`.
  const kinds: readonly (readonly [string, string | undefined, string])[] = [
    [active ? 'non-terminal jobs' : 'stopped jobs', (active ?? jobs[0])?.id, `job stop -purge ${flag} JOB`],
    ['volumes associated with it', csiVolume?.id, `volume deregister ${flag} ID`],
    ['variables associated with it', variable?.path, `var purge ${flag} PATH`],
    ['host volumes', hostVolume?.id, `volume delete -type=host ${flag} ID`],
    ['apps', app?.id, `app destroy ${flag} -name=APP`],
    ['unreadable rows', unreadable?.key, "operator api -X DELETE '/v1/operator/state/unreadable?table=TABLE&key=KEY'"],
  ];
  return kinds.flatMap(([what, example, command]) => (example === undefined ? [] : [{ what, example, command }]));
}
