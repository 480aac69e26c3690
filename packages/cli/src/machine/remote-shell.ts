import { captureProgram, startProgram, type Environment } from '@steppe/runtime/internal';
import { isSshDestination } from '@steppe/values/internal';
import type { ChildProcessByStdio } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { UsageError } from '../shared/command.js';
import { readScript, script } from './scripts.js';

interface Streams {
  /** The script's standard input. The script must read exactly these bytes. */
  readonly input?: AsyncIterable<Uint8Array>;
  /** Receives each line of output, which `run` then does not return. */
  readonly onLine?: (line: string) => void;
}

const MAX_KEPT_LINES = 200;
const SSH_FAILURE_CODE = 255;
const LOG_IN = 'log in';
const LOGIN_REMEDY =
  'Log in once with ssh itself. A new machine may still be starting, or want another user or a new password.';

const readLoop = (): string => readScript('loop').trim().split('\n').at(-1) ?? '';

/**
 * Builds the arguments of `ssh`.
 * @param options - values for `ssh -o`
 * @throws UsageError if the destination is not valid
 */
export function sshArguments(destination: string, options: readonly string[]): readonly string[] {
  // ssh uses the first value of an option, so the user's options override these defaults.
  const all = [...options, 'ConnectTimeout=30', 'ServerAliveInterval=20', 'RemoteCommand=none'];
  return ['-T', ...all.flatMap((option) => ['-o', option]), ...destinationArguments(destination)];
}

function destinationArguments(destination: string): readonly string[] {
  if (!isSshDestination(destination) || /@(?::\d*)?$/.test(destination))
    throw new UsageError(`${JSON.stringify(destination)} is not a destination such as root@10.0.0.11 or me@host:2222`);
  const port = /(?:^(?:ssh:\/\/)?[^:]+|\]):(\d+)$/.exec(destination)?.[1];
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535))
    throw new UsageError(`The port of ${destination} must be from 1 to 65535`);
  // Some versions of `ssh` take no address in brackets, not even in a URL.
  const [, user = '', address] = /^(?:ssh:\/\/)?([^[]*@)?\[([^\]]+)\](?::\d+)?$/.exec(destination) ?? [];
  if (address !== undefined) return [...(port === undefined ? [] : ['-p', port]), '--', `${user}${address}`];
  // `ssh` takes a port only in a URL.
  return ['--', port === undefined || destination.startsWith('ssh://') ? destination : `ssh://${destination}`];
}

/**
 * A shell on another machine. All steps share one connection, so that `ssh` and `sudo` ask for a password only once,
 * even on Windows, whose `ssh` cannot multiplex. Scripts are sent on standard input, so they do not appear in the
 * process list. The first failure ends the shell.
 */
export class RemoteShell {
  readonly destination: string;
  readonly #mark = randomUUID();
  readonly #args: readonly string[];
  readonly #env: Environment;
  readonly #ssh: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string, undefined>;
  readonly #end: Promise<number | Error | null>;

  /** @param options - values for `ssh -o` */
  constructor(destination: string, options: readonly string[], environment: Environment) {
    this.destination = destination;
    this.#args = sshArguments(destination, options);
    this.#env = { ...environment, STEPPE_SUDO_PASSWORD: undefined };
    this.#ssh = startProgram('ssh', [...this.#args, `sh -ec '${readLoop()}' ${this.#mark}`], {
      env: this.#env,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#end = new Promise((resolve) => void this.#ssh.on('error', resolve).once('exit', resolve));
    this.#ssh.stdin.on('error', () => undefined);
    this.#lines = createInterface({ input: this.#ssh.stdout })[Symbol.asyncIterator]();
  }

  /**
   * Waits for the login.
   * @returns the address of the connection on the machine's side
   */
  async open(): Promise<string> {
    await this.#read(LOG_IN);
    return (await this.run(LOG_IN, script('session', ['print_connection']))).split(' ')[2] ?? '';
  }

  /** Returns the host name from the user's SSH configuration, and whether a jump host or proxy leads to it. */
  async findHost(): Promise<{ readonly name: string | undefined; readonly isProxied: boolean }> {
    const { stdout } = await captureProgram('ssh', ['-G', ...this.#args], { env: this.#env, timeoutMs: 30_000 });
    const text = stdout.toString();
    return { name: /^hostname (\S+)/m.exec(text)?.[1], isProxied: /^proxy(?:jump|command) (?!none$)/m.test(text) };
  }

  /**
   * Turns the shell into a root shell.
   * @param askPassword - called whenever `sudo` asks for a password
   */
  async becomeRoot(askPassword: (isRetry: boolean) => Promise<string>): Promise<void> {
    this.#send(script('session', ['become_root', readLoop()]));
    let attempts = 0;
    await this.#read('become root', undefined, () => askPassword((attempts += 1) > 1));
    this.#send(script('session', ['prepare']));
    await this.#read('become root');
  }

  /**
   * Runs a script with `sh -e`.
   * @param purpose - completes the error message "Could not …"
   * @returns the last lines of the script's output
   */
  async run(purpose: string, text: string, { input, onLine }: Streams = {}): Promise<string> {
    this.#send(`(${text}\n)${input === undefined ? ' </dev/null' : ''}`);
    for await (const chunk of input ?? []) {
      if (await new Promise<unknown>((resolve) => void this.#ssh.stdin.write(chunk, resolve))) break;
    }
    return this.#read(purpose, onLine);
  }

  close(): void {
    this.#ssh.stdin.end();
  }

  #send(text: string): void {
    this.#ssh.stdin.write(`${Buffer.from(text).toString('base64')}\n`);
  }

  async #read(purpose: string, onLine?: Streams['onLine'], answer?: () => Promise<string>): Promise<string> {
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
    const cause = end === SSH_FAILURE_CODE || end === null ? ', because the SSH connection has failed' : '';
    const remedy = purpose === LOG_IN ? [LOGIN_REMEDY] : [];
    return [`Could not ${purpose} on ${this.destination}${cause}.`, ...output, ...remedy].join('\n  ');
  }
}
