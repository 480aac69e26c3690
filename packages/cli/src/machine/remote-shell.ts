import { captureProgram, startProgram, type Environment } from '@steppe/runtime/internal';
import type { ChildProcessByStdio } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { UsageError } from '../shared/command.js';

interface Step {
  /** The script must read exactly these bytes. */
  readonly input?: AsyncIterable<Uint8Array>;
  /** Gets the output, instead of the caller. */
  readonly onLine?: (line: string) => void;
}

const MAX_KEPT_LINES = 200;

/**
 * A shell on another machine. One connection serves all steps, so that `ssh` and `sudo` ask only once, also on Windows, whose
 * `ssh` cannot share connections. Scripts travel on its standard input, so no list of processes shows them. The first
 * failure ends the shell.
 */
export class RemoteShell {
  readonly destination: string;
  readonly #mark = randomUUID();
  readonly #args: readonly string[];
  readonly #env: Environment;
  readonly #ssh: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string, undefined>;
  readonly #end: Promise<number | Error | null>;

  /** @param options - for `ssh -o` */
  constructor(destination: string, options: readonly string[], environment: Environment) {
    if (!/^[\w[][\w.@:/%[\]-]*$/.test(destination) || /@(?::\d*)?$/.test(destination))
      throw new UsageError(
        `${JSON.stringify(destination)} is not a destination such as root@10.0.0.11 or me@host:2222`,
      );
    const port = Number(/(?:^(?:ssh:\/\/)?[^:]+|\]):(\d+)$/.exec(destination)?.[1] ?? 22);
    if (port < 1 || port > 65_535) throw new UsageError(`The port of ${destination} must be from 1 to 65535`);
    // `ssh` takes a port, or an address in brackets, only in a URL.
    const isUrl = !destination.startsWith('ssh://') && /^[^:]+:\d+$|\]/.test(destination);
    // The first value of an option counts.
    const all = [...options, 'ConnectTimeout=30', 'ServerAliveInterval=20', 'RemoteCommand=none'];
    this.destination = destination;
    this.#args = ['-T', ...all.flatMap((option) => ['-o', option]), '--', isUrl ? `ssh://${destination}` : destination];
    this.#env = { ...environment, STEPPE_SUDO_PASSWORD: undefined };
    this.#ssh = startProgram('ssh', [...this.#args, this.#loop], {
      env: this.#env,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#end = new Promise((resolve) => void this.#ssh.on('error', resolve).once('exit', resolve));
    this.#ssh.stdin.on('error', () => undefined);
    this.#lines = createInterface({ input: this.#ssh.stdout })[Symbol.asyncIterator]();
  }

  /** Waits for the login. @returns the machine's own address of the connection */
  async open(): Promise<string> {
    await this.#read('log in');
    return (await this.run('log in', 'echo "$SSH_CONNECTION"')).split(' ')[2] ?? '';
  }

  /** The name that the user's configuration of `ssh` has for the machine. */
  async findHostName(): Promise<string | undefined> {
    const { stdout } = await captureProgram('ssh', ['-G', ...this.#args], { env: this.#env, timeoutMs: 30_000 });
    return /^hostname (\S+)/m.exec(stdout.toString())?.[1];
  }

  /** @param askPassword - called whenever `sudo` asks */
  async becomeRoot(askPassword: (isRetry: boolean) => Promise<string>): Promise<void> {
    this.#send(`if [ "$(id -u)" != 0 ]; then
      command -v sudo >/dev/null || { echo 'It has no sudo. Log in as root, or install sudo.'; exit 1; }
      exec sudo -S -p '${this.#mark}?\n' ${this.#loop}
    fi`);
    let attempts = 0;
    await this.#read('become root', undefined, () => askPassword((attempts += 1) > 1));
    // Without SUDO_UID, `init` saves the management token only for root.
    this.#send(`cd /; umask 022; unset SUDO_UID SUDO_GID XDG_CONFIG_HOME
      HOME=~root; export HOME LC_ALL=C STEPPE_OVER_SSH=1 PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin"`);
    await this.#read('become root');
  }

  /** Runs a script with `sh -e`. @param purpose - continues "Could not" @returns the end of its output */
  async run(purpose: string, script: string, { input, onLine }: Step = {}): Promise<string> {
    this.#send(`(${script}\n)${input === undefined ? ' </dev/null' : ''}`);
    for await (const chunk of input ?? []) {
      if (await new Promise<unknown>((resolve) => void this.#ssh.stdin.write(chunk, resolve))) break;
    }
    return this.#read(purpose, onLine);
  }

  close(): void {
    this.#ssh.stdin.end();
  }

  /** It has nothing that a login shell such as fish or csh would change. */
  get #loop(): string {
    return `sh -ec 'exec 2>&1; while echo; echo ${this.#mark}; read -r line; do script=$(echo "$line" | base64 -d); eval "$script"; done'`;
  }

  #send(script: string): void {
    this.#ssh.stdin.write(`${Buffer.from(script).toString('base64')}\n`);
  }

  async #read(purpose: string, onLine?: Step['onLine'], answer?: () => Promise<string>): Promise<string> {
    const kept: string[] = [];
    for (;;) {
      const { value: line } = await this.#lines.next();
      if (line === undefined) throw new Error(await this.#describeEnd(purpose, kept));
      if (line === this.#mark) return kept.join('\n');
      if (line === '') continue;
      if (answer !== undefined && line.endsWith(`${this.#mark}?`)) this.#ssh.stdin.write(`${await answer()}\n`);
      else if (onLine !== undefined) onLine(line);
      else if (kept.push(line) > MAX_KEPT_LINES) kept.shift();
    }
  }

  async #describeEnd(purpose: string, output: readonly string[]): Promise<string> {
    const end = await this.#end;
    if (end !== null && typeof end === 'object')
      return `Cannot start ssh (${end.message}). Install the client of OpenSSH.`;
    const cause = end === 255 || end === null ? ', because the SSH connection has failed' : '';
    return [`Could not ${purpose} on ${this.destination}${cause}.`, ...output].join('\n  ');
  }
}
