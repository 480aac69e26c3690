import type { StoredVolume } from '@steppe/domain';
import { makeDirectoryDurably, syncDirectory } from '@steppe/runtime/internal';
import { chmod, chown, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { VolumePlugin } from './volume-plugin.js';

const PARAMETERS: ReadonlySet<string> = new Set(['mode', 'uid', 'gid']);
const DEFAULT_MODE = 0o700;

/** Creates each volume as a directory named after its id. */
export class MkdirPlugin implements VolumePlugin {
  readonly id = 'mkdir';
  readonly version = '0.0.1';
  readonly #directory: string;

  /** @param directory - contains all volumes */
  constructor(directory: string) {
    this.#directory = directory;
  }

  async create({ id, parameters }: StoredVolume) {
    const path = join(this.#directory, id);
    const { mode, uid, gid } = settingsOf(parameters);
    await makeDirectoryDurably(path);
    await chmod(path, mode);
    if (uid !== undefined || gid !== undefined) await chown(path, uid ?? -1, gid ?? -1);
    // This flushes its mode and owner.
    await syncDirectory(path);
    return { hostPath: path, capacityBytes: 0 };
  }

  async delete({ id }: StoredVolume): Promise<void> {
    await rm(join(this.#directory, id), { recursive: true, force: true });
  }
}

function settingsOf(parameters: Readonly<Record<string, string>>) {
  for (const name of Object.keys(parameters)) {
    if (!PARAMETERS.has(name)) throw invalid(name, `unknown mkdir parameter: "${name}"`);
  }
  const number = (name: string, base: 8 | 10): number | undefined => {
    const text = parameters[name];
    if (text === undefined) return undefined;
    if (!(base === 8 ? /^[0-7]{1,5}$/ : /^\d{1,10}$/).test(text)) throw invalid(name, `"${text}" is not a number`);
    return Number.parseInt(text, base);
  };
  return { mode: number('mode', 8) ?? DEFAULT_MODE, uid: number('uid', 10), gid: number('gid', 10) };
}

const invalid = (name: string, problem: string): Error => new Error(`invalid value for "${name}": ${problem}`);
