import { createTempDirectory, deferCleanup, killProcessesIn, programOnPath, removeDirectory } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Works where the tests themselves run in a restricted machine. */
const CONFIGURATION = `[containers]
default_ulimits = ["nofile=20000:20000", "nproc=1024:1024"]
[engine]
runtime = "runc"
`;
/** Made from the files of this machine, because tests have no image registry. */
export const BASE_IMAGE = 'local/node:1';

const BUSYBOX = '/usr/bin/busybox';

/** A container engine with images and containers of its own. */
export class Podman {
  readonly #directory = createTempDirectory();

  constructor() {
    writeFileSync(join(this.#directory, 'containers.conf'), CONFIGURATION);
    deferCleanup(() => killProcessesIn(this.#directory));
  }

  /** Runs a podman command to its end. @returns its output @throws an `Error` with the output of a command that fails */
  run(...args: readonly string[]): string {
    const own = ['--root', join(this.#directory, 'store'), '--runroot', join(this.#directory, 'run')];
    const { status, stdout, stderr, error } = spawnSync('podman', [...own, ...args], {
      encoding: 'utf8',
      // With a host, podman would ask a service there.
      env: { ...process.env, CONTAINER_HOST: undefined, CONTAINERS_CONF: join(this.#directory, 'containers.conf') },
    });
    if (status !== 0) throw new Error(`podman ${args.join(' ')}: ${error?.message ?? stderr}`);
    return stdout;
  }

  /** Makes the base image: Node.js and a small shell. */
  importBase(): void {
    const files = join(this.#directory, 'files');
    const programs = [process.execPath, BUSYBOX];
    for (const path of [...programs, ...findLibraries(process.execPath)]) {
      mkdirSync(join(files, dirname(path)), { recursive: true });
      cpSync(path, join(files, path), { dereference: true });
    }
    mkdirSync(join(files, 'bin'));
    for (const tool of ['sh', 'chmod', 'chown', 'id', 'ln', 'mkdir']) symlinkSync(BUSYBOX, join(files, 'bin', tool));
    symlinkSync(BUSYBOX, join(files, 'usr/bin/env'));
    const archive = join(this.#directory, 'base.tar');
    execFileSync('tar', ['-C', files, '-cf', archive, '.']);
    this.run('import', '--quiet', archive, BASE_IMAGE);
  }

  /** Removes everything that it has made. */
  remove(): void {
    this.run('rm', '-fa', '-t', '0');
    this.run('unmount', '--all');
    killProcessesIn(this.#directory);
    removeDirectory(this.#directory);
  }
}

/** An engine with the base image, or the reason why this machine cannot run containers. */
export function startPodman(): Podman | string {
  if (process.getuid?.() !== 0) return 'only root can start one here';
  if (programOnPath('podman') === undefined || !existsSync(BUSYBOX)) return 'podman or busybox-static is missing';
  const podman = new Podman();
  try {
    podman.importBase();
    podman.run('run', '--rm', '--network=none', BASE_IMAGE, 'node', '--version');
    return podman;
  } catch (error) {
    podman.remove();
    return errorMessage(error);
  }
}

/** Shared libraries of a program, and the loader that starts it. */
export const findLibraries = (program: string): readonly string[] =>
  Array.from(execFileSync('ldd', [program], { encoding: 'utf8' }).matchAll(/(\/\S+) \(0x/g), ([, path = '']) => path);
