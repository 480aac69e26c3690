import { execFile, type ChildProcess } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { deferCleanup } from './cleanup.js';
import { docker, podman, rootlessPodman, type EngineProgram, type ProgramSettings } from './engine-programs.js';
import { eventually } from './eventually.js';
import { killProcessesIn } from './processes.js';
import { programOnPath } from './program-on-path.js';
import { createTempDirectory } from './temp-directory.js';

const run = promisify(execFile);

const PROGRAMS = { podman, docker, 'rootless podman': rootlessPodman };

interface EngineOptions extends ProgramSettings {
  /** Default: `podman`, or `docker` if the environment variable `STEPPE_TEST_ENGINE` says so. */
  readonly kind?: 'podman' | 'docker' | 'rootless podman';
}

/** A container engine for tests, isolated from the rest of this machine. */
export class ContainerEngine {
  /** An image with busybox, without a command. */
  readonly image = 'local/box:1';
  /** An image that does nothing forever. */
  readonly pauseImage = 'local/pause:1';
  /** An image whose programs run as user 1000. */
  readonly userImage = 'local/user:1';
  readonly directory = createTempDirectory();
  readonly #program: EngineProgram;
  #helper: ChildProcess | undefined;
  #service: ChildProcess | undefined;

  constructor({
    kind = process.env['STEPPE_TEST_ENGINE'] === 'docker' ? 'docker' : 'podman',
    ...settings
  }: EngineOptions = {}) {
    this.#program = PROGRAMS[kind](this, settings);
    // Jest skips the hook that stops the engine if it runs none of the suite's tests.
    deferCleanup(() => killProcessesIn(this.directory));
  }

  /** Starts an engine. @returns the reason if this machine cannot run containers */
  static async start(options?: EngineOptions): Promise<ContainerEngine | string> {
    if (process.getuid?.() !== 0) return 'not run as root';
    const engine = new ContainerEngine(options);
    try {
      await engine.#prepare();
      return engine;
    } catch (error) {
      await engine.stop();
      return String(error instanceof Error ? error.message : error)
        .split('\n', 2)
        .join(' ');
    }
  }

  get socket(): string {
    return join(this.directory, 'engine.sock');
  }

  /** For the setting `endpoint`. */
  get endpoint(): string {
    return `unix://${this.socket}`;
  }

  /** Network in which containers can publish ports; empty for the engine's default. */
  get network(): string {
    return '';
  }

  /** What to put before a command so that it reaches published ports; empty if the engine uses this machine's network. */
  get enter(): readonly string[] {
    return this.#program.enter;
  }

  /** Runs a command of the engine's own client. @returns its output */
  async run(...args: readonly string[]): Promise<string> {
    const [program, ...first] = this.#program.command;
    const { stdout } = await run(program, [...first, ...args], { env: this.#program.environment });
    return stdout.trim();
  }

  /** Starts the service. Containers do not depend on it. */
  async serve(): Promise<void> {
    const service = this.#program.serve();
    this.#service = service;
    await eventually(() => (service.exitCode === null ? ping(this.socket) : undefined));
    if (service.exitCode !== null) throw new Error(`the engine exited with code ${service.exitCode}`);
  }

  /** Kills the service, as if the engine had crashed. */
  async kill(): Promise<void> {
    await ended(this.#service, 'SIGKILL');
    this.#service = undefined;
    rmSync(this.socket, { force: true });
  }

  /** Pauses or resumes the service. While it is paused, {@link ContainerEngine.podman} may wait for it. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#service?.kill(signal);
  }

  /** Removes all containers, the service and its files. */
  async stop(): Promise<void> {
    if (this.#service !== undefined) {
      const containers = await this.run('ps', '-aq').catch(() => '');
      if (containers !== '') await this.run('rm', '-f', ...containers.split('\n')).catch(() => undefined);
      await this.run('network', 'prune', '-f').catch(() => undefined);
    }
    await this.kill();
    await ended(this.#helper, 'SIGTERM');
    // Containers outlive a killed service, and Podman cleans up after each in a process of its own.
    killProcessesIn(this.directory);
    try {
      this.#program.cleanUp?.();
    } catch {
      // The engine did not get as far as starting them.
    }
    for (const path of mountsBelow(this.directory)) await run('umount', ['-l', path]).catch(() => undefined);
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #prepare(): Promise<void> {
    const { needed, prepare, probe } = this.#program;
    const missing = [...needed, 'busybox'].find((name) => programOnPath(name, ['/usr/sbin']) === undefined);
    if (missing !== undefined) throw new Error(`no ${missing}`);
    this.#helper = prepare?.();
    await this.serve();
    await this.#importImages();
    await this.run('run', '--rm', ...probe, this.image, 'true');
  }

  async #importImages(): Promise<void> {
    const root = join(this.directory, 'image');
    for (const name of ['bin', 'etc', 'tmp']) mkdirSync(join(root, name), { recursive: true });
    const busybox = programOnPath('busybox') ?? '';
    copyFileSync(busybox, join(root, 'bin', 'busybox'));
    const { stdout } = await run(busybox, ['--list']);
    for (const name of stdout.split('\n')) {
      if (name !== '' && name !== 'busybox') symlinkSync('busybox', join(root, 'bin', name));
    }
    writeFileSync(join(root, 'etc', 'passwd'), 'root:x:0:0:root:/root:/bin/sh\napp:x:1000:1000:app:/tmp:/bin/sh\n');
    writeFileSync(join(root, 'etc', 'group'), 'root:x:0:\napp:x:1000:\n');
    const archive = join(this.directory, 'image.tar');
    await run('tar', ['-C', root, '-cf', archive, '.']);
    await this.run('import', archive, this.image);
    await this.run('import', '--change', 'CMD ["sleep","1000000"]', archive, this.pauseImage);
    await this.run('import', '--change', 'USER 1000', archive, this.userImage);
  }
}

/** Signals a process unless it has exited, and waits for its exit. */
async function ended(child: ChildProcess | undefined, signal: NodeJS.Signals): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const exit = new Promise((resolve) => child.once('exit', resolve));
  child.kill(signal);
  await exit;
}

const ping = (socketPath: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const call = request({ socketPath, path: '/_ping', agent: false }, (answer) => {
      answer.resume();
      if (answer.statusCode === 200) resolve();
      else reject(new Error(`the engine answers ${answer.statusCode}`));
    });
    call.on('error', reject);
    call.end();
  });

/** Mount points in a directory, the deepest first. */
const mountsBelow = (directory: string): readonly string[] =>
  readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => path.startsWith(`${directory}/`))
    .toSorted((a, b) => b.length - a.length);
