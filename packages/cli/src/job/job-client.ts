import type { ApiClient } from '@steppe/api';
import type { JobDocument } from '@steppe/domain';
import type { FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, type CLIENT_FLAGS } from '../shared/command.js';

interface ConnectionSource<Flags extends FlagValues<typeof CLIENT_FLAGS> = FlagValues<typeof CLIENT_FLAGS>> {
  readonly flags: Flags;
  readonly io: CliIo;
}

/** Replaces region and namespace of the flags by those of a job, if it names any. */
export const scopeOfJob = <Flags extends FlagValues<typeof CLIENT_FLAGS>>(
  { Region, Namespace }: JobDocument,
  connecting: ConnectionSource<Flags>,
): ConnectionSource<Flags> => choosing({ region: Region, namespace: Namespace }, connecting);

/** API client for the region and namespace of a job, or those of the flags and the environment if the job names none. */
export const clientForJob = (job: JobDocument, connecting: ConnectionSource): ApiClient =>
  createCommandClient(scopeOfJob(job, connecting));

/** Like {@link clientForJob}, but uses only the region of the job. */
export const clientForRegion = ({ Region }: JobDocument, connecting: ConnectionSource): ApiClient =>
  createCommandClient(choosing({ region: Region }, connecting));

function choosing<Flags extends FlagValues<typeof CLIENT_FLAGS>>(
  named: JobDocument,
  { flags, io }: ConnectionSource<Flags>,
): ConnectionSource<Flags> {
  const given = Object.entries(named).filter(([, value]) => typeof value === 'string' && value !== '');
  return { flags: { ...flags, ...Object.fromEntries(given) }, io };
}
