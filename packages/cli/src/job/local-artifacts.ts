import type { DocumentBlock, JobDocument } from '@steppe/domain';
import { blockIn, blocksIn, isLocalSource, textIn, withEach } from '@steppe/domain/internal';
import { dirname } from 'node:path';
import { uploadSource, type Upload } from '#workstation';
import type { CliIo } from '../shared/cli-io.js';
import type { LocalSource } from '../upload/pack-source.js';
import type { JobSource } from './job-input.js';

/** Replaces the local sources of a job's artifacts by their digests. It uploads nothing. */
export async function packLocalArtifacts(
  read: JobSource,
  io: Pick<CliIo, 'writeError'>,
): Promise<JobSource & { readonly uploads: readonly Upload[] }> {
  const local = artifactsOf(read.job).filter((artifact) => isLocalSource(textIn(artifact, 'GetterSource')));
  if (local.length === 0) return { ...read, uploads: [] };
  const { packSource } = await import('../upload/pack-source.js');
  const packed = new Map<string, Upload>();
  for (const artifact of local) {
    if (!packed.has(keyOf(artifact)))
      packed.set(keyOf(artifact), await packSource(sourceOf(artifact), dirname(read.path), io));
  }
  const replace = (artifact: DocumentBlock): DocumentBlock => {
    const upload = packed.get(keyOf(artifact));
    return upload === undefined ? artifact : { ...artifact, GetterSource: uploadSource(upload) };
  };
  const job = withEach(read.job, 'TaskGroups', (group) =>
    withEach(group, 'Tasks', (task) => withEach(task, 'Artifacts', replace)),
  );
  return { ...read, job: { ...job, ID: read.job.ID }, uploads: [...packed.values()] };
}

const artifactsOf = (job: JobDocument): readonly DocumentBlock[] =>
  blocksIn(job, 'TaskGroups')
    .flatMap((group) => blocksIn(group, 'Tasks'))
    .flatMap((task) => blocksIn(task, 'Artifacts'));

const sourceOf = (artifact: DocumentBlock): LocalSource => ({
  source: textIn(artifact, 'GetterSource'),
  isFileMode:
    textIn(artifact, 'GetterMode') === 'file' &&
    !/^(?:false|f|0)$/i.test(textIn(blockIn(artifact, 'GetterOptions') ?? {}, 'archive')),
});

const keyOf = (artifact: DocumentBlock): string => JSON.stringify(sourceOf(artifact));
