import { statSync } from 'node:fs';
import { captureProgram } from './capture-program.js';

/** `modules` is the version of the ABI. */
type NodeVersions = Readonly<Pick<NodeJS.ProcessVersions, 'node' | 'modules'>>;

const PRINT_VERSIONS = `process.versions.node + ' ' + process.versions.modules`;

/** The file from which this process was started, and starts others. An upgrade can remove or replace it. */
export class NodeProgram {
  readonly path: string;
  #known: { readonly identity: string | undefined; readonly versions: NodeVersions };

  constructor(path = process.execPath) {
    this.path = path;
    this.#known = { identity: readIdentity(path), versions: process.versions };
  }

  /** What a new process would run, or why none can start. It runs the program only if the file has changed. */
  async inspect(): Promise<NodeVersions | { readonly problem: string }> {
    const identity = readIdentity(this.path);
    if (identity === undefined) return { problem: 'has been removed' };
    if (identity === this.#known.identity) return this.#known.versions;
    const output = await captureProgram(this.path, ['-p', PRINT_VERSIONS], {
      env: {},
      cwd: '/',
      timeoutMs: 60_000,
    }).then(
      ({ stdout }) => stdout.toString(),
      () => '',
    );
    const [, node, modules] = /^(\d\S{0,60}) (\d{1,5})$/.exec(output.trim()) ?? [];
    if (node === undefined || modules === undefined) return { problem: 'has been changed, and does not start' };
    this.#known = { identity, versions: { node, modules } };
    return this.#known.versions;
  }
}

function readIdentity(path: string): string | undefined {
  try {
    const { dev, ino, size, mode, mtimeMs } = statSync(path);
    return [dev, ino, size, mode, mtimeMs].join(' ');
  } catch {
    return undefined;
  }
}
