import type { CsiVolumeSpec } from '@steppe/domain/csi/internal';
import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { CliIo } from '../shared/cli-io.js';
import { readText } from '../shared/read-input.js';
import { readVolumeFile } from '../volume/volume-file.js';

export interface CsiFile extends CsiVolumeSpec {
  readonly path: string;
}

type VolumeStub = Readonly<Record<'Namespace' | 'ID' | 'PluginID' | 'ExternalID', string>>;

/** Reads the files of CSI volumes. Those of host volumes are skipped, because Nomad hides nothing of them. */
export async function readCsiFiles(given: readonly string[], io: CliIo): Promise<readonly CsiFile[]> {
  const files = new Map<string, CsiFile>();
  for (const each of given) {
    const isDirectory = statSync(each, { throwIfNoEntry: false })?.isDirectory() === true;
    for (const path of isDirectory ? await findVolumeFiles(each, io) : [each]) {
      const { type, volume } = await readVolumeFile(path, io);
      if (type === 'csi') files.set(resolve(path), { ...volume, path });
    }
  }
  return [...files.values()];
}

/** Job files are often in the same directory. */
async function findVolumeFiles(directory: string, io: CliIo): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory() || !/\.(?:hcl|json|volume)$/.test(entry.name)) continue;
    const path = join(directory, entry.name);
    if (/\bplugin_id(?: *=|" *:)/.test(await readText(path, io))) paths.push(path);
  }
  if (paths.length === 0) throw new Error(`${directory} has no volume files that end in .hcl, .json or .volume`);
  return paths;
}

/** Finds the volume of each file. Secrets must not reach another volume, so a doubtful file is not used. */
export function matchFiles(
  files: readonly CsiFile[],
  volumes: readonly VolumeStub[],
): { readonly matches: ReadonlyMap<VolumeStub, CsiFile>; readonly problems: readonly string[] } {
  const found = files.map((file) => ({ file, volume: volumeOf(file, volumes) }));
  const matches = new Map<VolumeStub, CsiFile>();
  const problems: string[] = [];
  for (const { file, volume } of found) {
    const rival = found.find((other) => other.volume === volume && other.file !== file)?.file;
    if (typeof volume === 'string') problems.push(`volume file ${file.path}: ${volume}`);
    else if (rival === undefined) matches.set(volume, file);
    else problems.push(`volume file ${file.path}: ${rival.path} describes the same volume`);
  }
  return { matches, problems };
}

/** A file without a namespace may have been submitted with `-namespace`. @returns the volume, or why there is none */
function volumeOf(
  { id, namespace, pluginId, externalId }: CsiFile,
  volumes: readonly VolumeStub[],
): VolumeStub | string {
  const [volume, other] = volumes.filter(({ ID, Namespace }) => ID === id && (namespace || Namespace) === Namespace);
  if (volume === undefined) return `Nomad has no CSI volume ${namespace && `${namespace}/`}${id}`;
  if (other !== undefined) return `it needs a namespace, because several have a volume ${id}`;
  const isSame = volume.PluginID === pluginId && (externalId || volume.ExternalID) === volume.ExternalID;
  return isSame ? volume : 'its plugin_id or external_id is not that of Nomad’s volume';
}
