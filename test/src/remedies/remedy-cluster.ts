import { afterAll, beforeAll, describe, expect } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { setTimeout as pause } from 'node:timers/promises';
import { TestHosts, whyNoHosts, type Host } from '../docs/test-hosts.js';

interface Finding {
  readonly ID: string;
  readonly Kind?: string;
  readonly Severity: string;
  readonly Subject: string;
  readonly Cause: string;
  readonly Remedy: string;
}

export interface Advice extends Finding {
  /** Runs the command of the remedy that contains a text. @param values - for its placeholders, such as `TOKEN` */
  readonly run: (host: string, text: string, values?: Readonly<Record<string, string>>) => Promise<string>;
}

interface Treatment {
  /** Where doctor runs; default the first server. */
  readonly seenFrom?: string;
  /** Absent if the cause is there already. */
  readonly stage?: () => Promise<unknown>;
  readonly follow: (advice: Advice) => Promise<unknown>;
  /** Other findings that are true until the cure, and those that stay true. IDs, or IDs with their kinds. */
  readonly alongside?: readonly string[];
  readonly remaining?: readonly string[];
}

/** These judge the machine that runs the tests. */
const SKIPPED = 'machine.nodejs,machine.disk,machine.cgroups,machine.clock,agents.disk,agents.clock';

/** The kinds of these checks name causes, and not remedies. */
const NAMED_BY_ID = /^jobs\.(?:failing|blocked|degraded|deploying|backups)$/;
const nameOf = ({ ID, Kind }: Finding): string => (Kind === undefined || NAMED_BY_ID.test(ID) ? ID : `${ID}/${Kind}`);
const except = (findings: readonly Finding[], names: readonly string[]): readonly Finding[] =>
  findings.filter((each) => each.Severity !== 'info' && !names.includes(each.ID) && !names.includes(nameOf(each)));

const MAX_REST_MS = 8_000;

/** Doctor costs several times as much CPU as the region that it examines, so it runs less often the longer a wait lasts. */
function patiently<T>(check: () => Promise<T>): Promise<T> {
  const begunMs = performance.now();
  return eventually(() =>
    check().catch(async (error: unknown) => {
      await pause(Math.min((performance.now() - begunMs) / 3, MAX_REST_MS));
      throw error;
    }),
  );
}

/** Machines that are set up with `init` and `join`, on which tests follow what doctor prints. */
export class RemedyCluster {
  readonly #hosts = new TestHosts();
  readonly #names: readonly string[];
  readonly #first: string;

  /** @param names - of the machines, from 10.0.0.11 on. The first one founds the region */
  constructor(...names: readonly [string, ...string[]]) {
    this.#names = names;
    [this.#first] = names;
  }

  /** Declares a suite that has the machines, or is skipped. */
  describe(title: string, declareTests: () => void): void {
    const reason = whyNoHosts();
    skipUnless(
      describe,
      reason === undefined,
      reason ?? '',
    )(title, () => {
      beforeAll(async () => {
        await this.#hosts.create(Object.fromEntries(this.#names.map((name) => [name, this.addressOf(name)])));
        for (const name of this.#names) {
          await this.on(name, 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
          await this.on(name, 'ln -s /run/shared/worker/main.mjs /usr/local/bin/steppe-worker');
        }
      });
      afterAll(() => this.#hosts.remove());
      declareTests();
    });
  }

  addressOf(name: string): string {
    return `10.0.0.${11 + this.#names.indexOf(name)}`;
  }

  host(name: string): Host {
    const host = this.#hosts.all.find((each) => each.name === name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  /** Runs a command that must succeed. */
  async on(name: string, command: string): Promise<string> {
    const { code, output } = await this.host(name).run(command);
    if (code !== 0) throw new Error(`${name}: \`${command}\` exited with ${code}:\n${output}`);
    return output.trim();
  }

  /** Founds the region, with a variable that every remedy must preserve. */
  async init(flags = ''): Promise<void> {
    await this.on(this.#first, `steppe init ${flags}; steppe var put ledger balance=42`);
  }

  /** The values for `steppe join ADDRESS TOKEN`. @param printed - the output of `join-token create` */
  joinValues(printed: string, server: string = this.#first): { readonly ADDRESS: string; readonly TOKEN: string } {
    return { ADDRESS: this.addressOf(server), TOKEN: /steppe1-\S+/.exec(printed)?.[0] ?? '' };
  }

  async join(name: string, role: 'server' | 'client', flags = ''): Promise<void> {
    const { ADDRESS, TOKEN } = this.joinValues(await this.on(this.#first, `steppe join-token create -role=${role}`));
    await this.on(name, `steppe${role === 'client' ? '-worker' : ''} join ${flags} ${ADDRESS} ${TOKEN}`);
  }

  /** Ends all processes of the machines, which come back without their agents. */
  async cutPower(...names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.host(name).powerOff()));
    await Promise.all(names.map((name) => this.host(name).powerOn()));
  }

  async examine(name: string = this.#first): Promise<readonly Finding[]> {
    return (await this.#runDoctor(name)).Findings;
  }

  /**
   * Stages a cause, and follows the remedy. The finding must go, no false one may appear, and the state must be intact.
   * @param name - such as `servers.health/stopped`. Write it as a literal: coverage.test.ts searches for it
   */
  async cure(name: string, treatment: Treatment): Promise<void> {
    const { seenFrom = this.#first, stage, follow, alongside = [], remaining = [] } = treatment;
    await stage?.();
    const finding = await patiently(async () => {
      const findings = await this.examine(seenFrom);
      const found = findings.find((each) => nameOf(each) === name);
      if (found === undefined) throw new Error(`${name} is not among ${JSON.stringify(findings, undefined, 2)}`);
      expect(except(findings, [name, ...alongside, ...remaining])).toEqual([]);
      return found;
    });
    await follow({ ...finding, run: (host, text, values) => this.on(host, commandIn(finding.Remedy, text, values)) });
    await patiently(async () => {
      const { Findings, NotChecked } = await this.#runDoctor(seenFrom);
      expect([...Findings.filter((each) => nameOf(each) === name), ...except(Findings, remaining)]).toEqual([]);
      // A finding also goes when its check sees nothing.
      expect(NotChecked.filter(({ ID }) => ID === finding.ID)).toEqual([]);
      expect(await this.on(this.#first, 'steppe var get -item=balance ledger')).toBe('42');
    });
  }

  async #runDoctor(name: string): Promise<{ Findings: readonly Finding[]; NotChecked: readonly { ID: string }[] }> {
    return JSON.parse((await this.host(name).run(`steppe doctor -json -skip=${SKIPPED} 2>/dev/null`)).output);
  }
}

function commandIn(remedy: string, text: string, values: Readonly<Record<string, string>> = {}): string {
  const command = remedy.split('`').find((part, index) => index % 2 === 1 && part.includes(text));
  if (command === undefined) throw new Error(`the remedy has no command with "${text}": ${remedy}`);
  return command.replaceAll(/\b[A-Z_]{3,}\b/g, (word) => values[word] ?? word);
}
