import { eventually } from '@steppe/testing';
import assert from 'node:assert/strict';
import { stableLines, type Command, type Step } from './page-steps.js';
import type { Host, TestHosts } from './test-hosts.js';

/** The machines of the tutorial. */
export const ADDRESSES = {
  workstation: '10.0.0.2',
  'server-1': '10.0.0.11',
  'server-2': '10.0.0.12',
  'server-3': '10.0.0.13',
  'client-1': '10.0.0.21',
  'client-2': '10.0.0.22',
};

const JOIN_TOKEN = /steppe1-(server|client)-[\da-f-]+/g;

/** Follows the steps of pages on hosts. Like a person, it fills in `SERVER_TOKEN` and `CLIENT_TOKEN` with those printed last. */
export class PageReader {
  readonly #tokens = new Map<string, string>();

  constructor(private readonly hosts: TestHosts) {}

  async follow(steps: readonly Step[]): Promise<void> {
    assert.notDeepEqual(steps, []);
    for (const { machines, commands } of steps) {
      await Promise.all(
        this.#named(machines).map(async (host) => {
          for (const command of commands) await this.#run(host, command);
        }),
      );
    }
  }

  /** Runs a command that must succeed and print these lines. @returns the output of the first machine */
  async on(machines: string, line: string, ...output: readonly string[]): Promise<string> {
    const [first = ''] = await Promise.all(this.#named(machines).map((host) => this.#run(host, { line, output })));
    return first;
  }

  /** Runs a command that must fail. @returns its output */
  refused(machine: string, line: string): Promise<string> {
    return this.on(machine, `if ${line}; then exit 1; fi`);
  }

  async boot(name: string): Promise<void> {
    await this.powerOn(name);
    await this.on(name, 'systemctl boot');
  }

  async powerOn(name: string): Promise<void> {
    await Promise.all(this.#named(name).map((host) => host.powerOn()));
  }

  #named(machines: string | undefined): readonly Host[] {
    const roles = machines?.replace(/^each /, '').split(' and ') ?? [];
    const found = this.hosts.all.filter(({ name }) =>
      roles.some((role) => name === role || name.startsWith(`${role}-`)),
    );
    if (found.length === 0) throw new Error(`a block must say on which machine it runs, but says: ${machines}`);
    return found;
  }

  /** Runs a command, and expects the output that the page shows. */
  async #run(host: Host, { line, output }: Command): Promise<string> {
    if (line === 'systemctl poweroff') return host.powerOff().then(() => '');
    const attempt = async (): Promise<string> => {
      const result = await host.run(
        line.replaceAll(/\b(?:SERVER|CLIENT)_TOKEN\b/g, (name) => this.#tokens.get(name) ?? name),
      );
      // An attempt that a change of leader has interrupted may have succeeded. The next command checks the token.
      if (line.startsWith('steppe acl bootstrap') && result.output.includes('ACL bootstrap already done')) return '';
      const lines = stableLines(this.#noteTokens(result.output).split('\n'));
      const isAsShown = stableLines(output).every((shown) => lines.includes(shown));
      const shouldFail = output[0]?.startsWith('Error') ?? false;
      if (!isAsShown || (result.code !== 0) !== shouldFail)
        throw new Error(`${host.name}$ ${line}\n${result.output}\nexit code: ${result.code}`);
      return result.output;
    };
    // A reader repeats a request while the cluster elects a leader or starts a task.
    return /^(?:curl|steppe (?!tls|init|join |machine ))/.test(line) ? eventually(attempt) : attempt();
  }

  #noteTokens(output: string): string {
    return output.replaceAll(JOIN_TOKEN, (token, role: string) => {
      const name = `${role.toUpperCase()}_TOKEN`;
      this.#tokens.set(name, token);
      return name;
    });
  }
}
