import { captureProgram, requireMounts } from '@steppe/runtime/internal';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isFile } from '../../host/file-checks.js';
import { AGENT_PATH, TOOL_PATH } from '../../host/system-tools.js';
import type { SystemView } from '../exec/system-view.js';

type Attributes = Readonly<Record<string, string>>;

const TIMEOUT_MS = 30_000;
const INTERNAL_VERSION = /^(OpenJDK [^()\n]+)\(([^()\s]+)\) for \S+ JRE \((\d[^()\s]*)\)/;

/** The `java` on the agent's path. */
export class JavaInstallation {
  readonly #searchPath: string;
  #known: { readonly stamp: string; readonly attributes: Attributes } | undefined;

  constructor(searchPath = AGENT_PATH) {
    this.#searchPath = searchPath;
  }

  /** @returns the real path; `undefined` if there is none */
  async findProgram(): Promise<string | undefined> {
    for (const path of this.#searchPath.split(':').map((directory) => join(directory, 'java'))) {
      await requireMounts(path);
      if (existsSync(path) && isFile(path)) return realpathSync(path);
    }
    return undefined;
  }

  /** Once the program has answered, it runs again only after it has changed. */
  async readAttributes(program: string): Promise<Attributes> {
    const stamp = `${program} ${statSync(program).ctimeMs}`;
    if (this.#known?.stamp !== stamp) this.#known = { stamp, attributes: await askVersion(program) };
    return this.#known.attributes;
  }
}

/** Adds a JDK that is outside the system's directories. The parent of a mere wrapper may hold anything, and stays hidden. */
export function withJavaHome(system: SystemView, program: string): SystemView {
  const home = join(program, '..', '..');
  const isMissing = system.onNode(home) === undefined && isFile(join(home, 'release'));
  return isMissing ? system.with([{ source: home, target: home }], []) : system;
}

async function askVersion(program: string): Promise<Attributes> {
  const run = (flag: string) => captureProgram(program, [flag], { env: { PATH: TOOL_PATH }, timeoutMs: TIMEOUT_MS });
  // OpenJDK answers this before it boots a VM, for which the start of the agent would wait.
  const quick = await run('-Xinternalversion').catch(() => undefined);
  const [, name, vmBuild, build] = INTERNAL_VERSION.exec(quick?.stdout.toString() ?? '') ?? [];
  if (build !== undefined) {
    const [version = ''] = build.split(/[+-]/, 1);
    return attributesOf(version, `OpenJDK Runtime Environment (build ${build})`, `${name}(build ${vmBuild})`);
  }
  const { stderr, failure } = await run('-version');
  if (failure !== undefined) throw new Error(`${program} -version: ${stderr || failure}`);
  const lines = stderr.split('\n');
  const start = lines.findIndex((line) => line.includes(' version "'));
  if (start === -1) throw new Error(`${program} -version prints no version`);
  const [first = '', runtime = '', vm = ''] = lines.slice(start);
  return attributesOf(first.split('"')[1] ?? '', runtime, vm);
}

const attributesOf = (version: string, runtime: string, vm: string): Attributes => ({
  'driver.java': '1',
  'driver.java.version': version,
  'driver.java.runtime': runtime,
  'driver.java.vm': vm,
});
