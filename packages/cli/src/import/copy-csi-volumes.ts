import type { CSIVolume } from '@steppe/api';
import { copyKind, type CopyOptions, type KindReport } from './copy-kind.js';
import type { CsiUses } from './csi-uses.js';
import { UnreadableObject } from './nomad-reader.js';
import type { SourceKind } from './source-kinds.js';
import { matchFiles, type CsiFile } from './volume-files.js';

interface CsiReport {
  readonly report: KindReport;
  readonly unusedFiles: readonly string[];
  /** One line for each held volume, with its users. */
  readonly held: readonly string[];
}

const SHOWN_USERS = 4;

/** Copies the records of CSI volumes with the secrets of their files, and holds those that Nomad uses. */
export async function copyCsiVolumes(
  files: readonly CsiFile[],
  uses: CsiUses,
  options: CopyOptions,
): Promise<CsiReport> {
  const { nomad, destination } = options;
  const stubs = await nomad.list((api, request) => api.get('/v1/volumes?type=csi', { namespace: '*' }, request));
  const { matches, problems } = matchFiles(files, stubs);
  const held = new Map<string, string>();

  const hold = async (volume: CSIVolume): Promise<void> => {
    const { Namespace, ID } = volume;
    const found = uses.of(volume);
    const AccessModes = [...new Set(found.map(({ accessMode }) => accessMode))];
    const [result] = await destination.write('csi-holds', [{ Namespace, ID, AccessModes }]);
    if (result?.Reason !== '') throw new UnreadableObject(result?.Reason ?? 'Steppe returned no result');
    const users = [...new Set(found.map(({ user }) => user))];
    const more = users.length > SHOWN_USERS ? ` and ${users.length - SHOWN_USERS} more` : '';
    if (users.length > 0) held.set(`${Namespace}/${ID}`, `used by ${users.slice(0, SHOWN_USERS).join(', ')}${more}`);
  };

  const read = async (stub: (typeof stubs)[number]): Promise<object | undefined> => {
    const key = { namespace: stub.Namespace, id: stub.ID };
    if (key.id.includes('/')) throw new UnreadableObject('Nomad’s API cannot return a volume with this ID');
    const volume = await nomad.find((api, request) => api.get('/v1/volume/csi/{id}', key, request));
    if (volume === undefined) return undefined;
    // The hold comes first, so that an interrupted import leaves no volume without it.
    await hold(volume);
    const file = matches.get(stub);
    const File = file && { Secrets: file.secrets, MountFlags: file.mountOptions?.mountFlags };
    return { ...volume, Allocations: [], ReadAllocs: {}, WriteAllocs: {}, File };
  };

  const source: SourceKind = {
    kind: 'csi-volumes',
    title: 'CSI volumes',
    noun: 'CSI volume',
    async *list() {
      for (const stub of stubs) yield { name: `${stub.Namespace}/${stub.ID}`, read: () => read(stub) };
    },
  };
  const report = await copyKind(source, options);
  for (const key of await destination.readImportedKeys('csi-holds')) {
    if (!held.has(key)) held.set(key, 'not read from Nomad this time; "steppe import release -volume" ends its hold');
  }
  return { report, unusedFiles: problems, held: [...held].map((pair) => pair.join(': ')).toSorted() };
}
