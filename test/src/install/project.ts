import { createTempDirectory, Program } from '@steppe/testing';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';

/** Package managers download packages, which can take long. */
export const INSTALL_TIMEOUT_MS = 600_000;

/** Directory of the tarballs that `npm run test:system` has packed. */
export const TARBALLS = join(root, 'test', '.cache', 'tarballs');

/** Paths of packed tarballs: those of the named packages, or all. */
export function tarballs(...names: readonly string[]): readonly string[] {
  return readdirSync(TARBALLS)
    .filter((file) => file.endsWith('.tgz'))
    .filter((file) => names.length === 0 || names.some((name) => file === `steppe-${name}-${version}.tgz`))
    .map((file) => join(TARBALLS, file));
}

/** A directory outside the repository with a project of a user. */
export class Project {
  readonly #programs: Program[] = [];
  readonly directory = createTempDirectory();

  constructor(manifest: object = {}) {
    this.write('package.json', JSON.stringify(manifest));
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.directory, file)), { recursive: true });
    writeFileSync(join(this.directory, file), text);
  }

  /** Starts a program in the directory, without the settings that npm passes to the scripts of the repository. */
  start(command: string, ...args: readonly string[]): Program {
    const ofNpm = Object.keys(process.env).filter((name) => /^npm_|^INIT_CWD$|^NODE_/i.test(name));
    const environment = Object.fromEntries(
      ofNpm.filter((name) => !/^npm_config_(registry|cache)$/i.test(name)).map((name) => [name, undefined]),
    );
    const program = new Program(command, args, {
      runner: [],
      cwd: this.directory,
      environment: { ...environment, CI: '1' },
    });
    this.#programs.push(program);
    return program;
  }

  /** Runs a program to its end. @returns its output @throws if its exit code is not 0 */
  async run(command: string, ...args: readonly string[]): Promise<string> {
    const program = this.start(command, ...args);
    const code = await program.exit;
    if (code !== 0) throw new Error(`${[command, ...args].join(' ')} ended with ${code}:\n${program.output}`);
    return program.output;
  }

  /** Ends what still runs, and deletes the directory. */
  async delete(): Promise<void> {
    for (const program of this.#programs) program.kill('SIGKILL');
    await Promise.all(this.#programs.map(({ exit }) => exit));
    rmSync(this.directory, { recursive: true, force: true });
  }
}
