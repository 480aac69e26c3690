import { createTempDirectory, Program, programOnPath } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { baseSystem, SHELL_PORT, type BaseSystem } from './base-system.js';

const QEMU = 'qemu-system-x86_64';

/** The guest runs this machine's Node.js, so it needs the same platform. */
export const canRunGuest = (): boolean =>
  process.getuid?.() === 0 &&
  process.arch === 'x64' &&
  [QEMU, 'debootstrap', 'mkfs.ext4'].every((name) => programOnPath(name) !== undefined);

interface Session {
  readonly qemu: Program;
  readonly socket: Socket;
  readonly replies: AsyncIterator<string, undefined>;
}

interface GuestOptions {
  /** Besides those that it needs to boot. */
  readonly packages?: readonly string[];
  /** QEMU's `hostfwd` and `guestfwd` rules. */
  readonly forwards?: readonly string[];
}

/** A virtual machine with Debian and systemd. Its network reaches nothing outside of it, except through forwards. */
export class Guest {
  readonly #base: BaseSystem;
  readonly #network: readonly string[];
  readonly #directory = createTempDirectory();
  #session: Session | undefined;
  #lastScript: Promise<unknown> = Promise.resolve();

  /** @param install - fills the directory that becomes `/usr/local`. Without it, the guest has no Node.js either */
  constructor(install?: (prefix: string) => void, { packages, forwards = [] }: GuestOptions = {}) {
    this.#base = baseSystem(packages);
    this.#network = ['user,model=virtio-net-pci,restrict=on', ...forwards];
    const prefix = this.#file('local');
    mkdirSync(join(prefix, 'bin'), { recursive: true });
    if (install !== undefined) copyFileSync(process.execPath, join(prefix, 'bin', 'node'));
    install?.(prefix);
    execFileSync('mkfs.ext4', ['-q', '-d', prefix, this.#file('local.img'), '1G']);
    execFileSync('cp', ['--sparse=always', this.#base.disk, this.#file('root.img')]);
  }

  /** What the kernel and systemd have printed since the latest boot. */
  get console(): string {
    return readFileSync(this.#file('console'), 'utf8');
  }

  /** Resolves when scripts can run. Other units may still be starting. */
  async boot(): Promise<void> {
    const server = createServer().listen(this.#file('shell'));
    const qemu = new Program(QEMU, this.#arguments(), { runner: [] });
    const failed = qemu.exit.then(() => Promise.reject(new Error(`QEMU has ended:\n${qemu.output}`)));
    try {
      const [socket] = (await Promise.race([once(server, 'connection'), failed])) as [Socket];
      socket.on('error', () => undefined);
      this.#session = { qemu, socket, replies: createInterface({ input: socket })[Symbol.asyncIterator]() };
    } finally {
      server.close();
    }
    await this.#reply('the boot');
  }

  /** Runs a script as root with `bash -e`, after earlier ones. @returns its output, trimmed @throws if it fails */
  run(script: string): Promise<string> {
    const output = this.#lastScript.then(() => {
      this.#send(script);
      return this.#reply(script);
    });
    this.#lastScript = output.catch(() => undefined);
    return output;
  }

  /** Shuts down with `systemctl reboot`, and boots. @returns the console's output until the end of the shutdown */
  async reboot(): Promise<string> {
    await this.#lastScript;
    this.#send('systemctl reboot');
    await this.#session?.qemu.exit;
    const printed = this.console;
    await this.boot();
    return printed;
  }

  /** Cuts the power, and deletes the disks. */
  async delete(): Promise<void> {
    this.#session?.qemu.kill('SIGKILL');
    await this.#session?.qemu.exit;
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #send(script: string): void {
    this.#session?.socket.write(`${Buffer.from(script).toString('base64')}\n`);
  }

  async #reply(what: string): Promise<string> {
    const line = (await this.#session?.replies.next())?.value;
    if (line === undefined) throw new Error(`the guest is down, during ${what}\n${this.console}`);
    const [code, encoded = ''] = line.split(' ');
    const output = Buffer.from(encoded, 'base64').toString().trim();
    if (code !== '0') throw new Error(`${what}\nended with ${code}:\n${output}`);
    return output;
  }

  #arguments(): readonly string[] {
    const { kernel, initrd } = this.#base;
    const disk = (name: string): string => `file=${this.#file(name)},format=raw,if=virtio,cache=unsafe`;
    return [
      // Emulated, because nested virtualization can be offered and yet hang.
      '-accel tcg -cpu max -m 2048 -nodefaults -display none -no-reboot'.split(' '),
      // Docker starts no container if the kernel has AppArmor and the system lacks its tools.
      ['-kernel', kernel, '-initrd', initrd, '-append', 'root=/dev/vda rw console=ttyS0 mitigations=off apparmor=0'],
      ['-drive', disk('root.img'), '-drive', disk('local.img')],
      ['-nic', this.#network.join(), '-serial', `file:${this.#file('console')}`],
      ['-device', 'virtio-serial', '-chardev', `socket,id=shell,path=${this.#file('shell')}`],
      ['-device', `virtserialport,chardev=shell,name=${SHELL_PORT}`],
    ].flat();
  }

  #file(name: string): string {
    return join(this.#directory, name);
  }
}
