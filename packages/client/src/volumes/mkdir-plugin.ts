import type { StoredVolume } from '@steppe/domain';
import { ORIGIN_PARAMETER } from '@steppe/domain/internal';
import {
  captureProgram,
  findRemoteMount,
  makeDirectoryDurably,
  requireMounts,
  syncDirectory,
} from '@steppe/runtime/internal';
import { existsSync } from 'node:fs';
import { chmod, chown } from 'node:fs/promises';
import { join } from 'node:path';
import { removePath } from '../alloc-fs/remove-tree.js';
import { TOOL_PATH } from '../host/system-tools.js';
import type { VolumePlugin } from './volume-plugin.js';

const PARAMETERS: ReadonlySet<string> = new Set(['mode', 'uid', 'gid', 'backup', ORIGIN_PARAMETER]);
const DEFAULT_MODE = 0o700;
const DELETE_TIMEOUT_MS = 3_600_000;

/** Creates each volume as a directory named after its id. */
export class MkdirPlugin implements VolumePlugin {
  readonly id = 'mkdir';
  readonly version = '0.0.1';
  readonly #directory: string;

  /** @param directory - contains all volumes */
  constructor(directory: string) {
    this.#directory = directory;
  }

  pathOf({ id }: StoredVolume): string {
    return join(this.#directory, id);
  }

  async create(volume: StoredVolume) {
    const path = this.pathOf(volume);
    const { mode, uid, gid } = settingsOf(volume.parameters);
    await requireMounts(path);
    await makeDirectoryDurably(path);
    // A successor has got its mode and its owner with the data of its predecessor.
    if (volume.step === 'keep' && Object.hasOwn(volume.parameters, ORIGIN_PARAMETER))
      return { hostPath: path, capacityBytes: 0 };
    await chmod(path, mode);
    if (uid !== undefined || gid !== undefined) await chown(path, uid ?? -1, gid ?? -1);
    // This flushes its mode and owner.
    await syncDirectory(path);
    return { hostPath: path, capacityBytes: 0 };
  }

  async delete(volume: StoredVolume): Promise<void> {
    const path = this.pathOf(volume);
    if (findRemoteMount(path) === undefined) return removePath(path);
    // The mount could begin to hang at any of the many calls.
    await requireMounts(path);
    const options = { env: { PATH: TOOL_PATH }, timeoutMs: DELETE_TIMEOUT_MS };
    const { stderr, failure } = await captureProgram('find', [path, '-xdev', '-delete'], options);
    if (failure !== undefined && existsSync(path)) throw new Error(stderr.slice(0, 1_000) || failure);
  }
}

function settingsOf(parameters: Readonly<Record<string, string>>) {
  for (const name of Object.keys(parameters)) {
    if (!PARAMETERS.has(name)) throw invalid(name, `unknown mkdir parameter: "${name}"`);
  }
  if (!['true', 'false'].includes(parameters['backup'] ?? 'true')) throw invalid('backup', 'it must be true or false');
  const number = (name: string, base: 8 | 10): number | undefined => {
    const text = parameters[name];
    if (text === undefined) return undefined;
    if (!(base === 8 ? /^[0-7]{1,5}$/ : /^\d{1,10}$/).test(text)) throw invalid(name, `"${text}" is not a number`);
    return Number.parseInt(text, base);
  };
  return { mode: number('mode', 8) ?? DEFAULT_MODE, uid: number('uid', 10), gid: number('gid', 10) };
}

const invalid = (name: string, problem: string): Error => new Error(`invalid value for "${name}": ${problem}`);
