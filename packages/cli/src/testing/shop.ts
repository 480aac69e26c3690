import { expect, jest } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { AppRegion, type StoredJob } from './app-region.js';
import {
  startScriptedAgent,
  type CliResult,
  type Script,
  type ScriptedAgent,
  type ScriptedReply,
  type SeenRequest,
} from './scripted-agent.js';

type Strings = Readonly<Record<string, string>>;
type Group = NonNullable<StoredJob['TaskGroups']>[number];

export const VALUES = 'nomad/jobs/shop/web/app';
export const CRON = { cron: { sums: { at: '@daily', run: 'node sums.js' } } };
/** The settings of an app with a part of each kind. */
export const ALL_PARTS = {
  ...CRON,
  release: 'migrate',
  processes: { mail: 'node server.js' },
  volumes: { data: '/data' },
};
export const VITE = { devDependencies: { vite: '*' } };

export const denied = (): ScriptedReply => ({ status: 403, body: 'Permission denied' });
export const broken = (): ScriptedReply => ({ status: 500, body: 'broken' });
/** Matches the result of a command that has failed, after only these changes. */
export const refusal = (text: string, changes: readonly string[] = []): Record<string, unknown> => ({
  code: 1,
  error: expect.stringContaining(text),
  changes,
});

interface Result extends CliResult {
  readonly changes: readonly string[];
  readonly requests: readonly SeenRequest[];
}

/** A project named `shop`, and a region for it. */
export class Shop {
  readonly directory = createTempDirectory();
  readonly environment: Record<string, string | undefined> = {};
  readonly region: AppRegion;
  /** Its entries replace replies of the region. */
  readonly script: Record<string, Script[string]>;
  readonly agent: ScriptedAgent;

  static async create(settings: unknown = {}, manifest: object = {}): Promise<Shop> {
    const region = new AppRegion();
    const script: Script = { '*': (request) => region.answer(request) };
    const shop = new Shop(region, script, await startScriptedAgent(script));
    return shop.write({ 'server.js': '' }).configure(settings, manifest);
  }

  /** The app has the value `KEY=sesame`. */
  static async deployed(settings: unknown = {}, manifest: object = {}): Promise<Shop> {
    const shop = await Shop.create(settings, manifest);
    await shop.succeed('deploy -env-file=-', 'KEY=sesame');
    return shop;
  }

  private constructor(region: AppRegion, script: Script, agent: ScriptedAgent) {
    this.region = region;
    this.script = script;
    this.agent = agent;
  }

  write(files: Strings): this {
    writeFiles(this.directory, files);
    return this;
  }

  configure(steppe: unknown, manifest: object = {}): this {
    return this.write({ 'package.json': JSON.stringify({ name: 'shop', steppe, ...manifest }) });
  }

  /** Runs a command in the directory of the project. */
  async run(line: string, input = ''): Promise<Result> {
    const [words = ''] = /^(?:deploy|doctor|app env \w+|\w+ \w+)/.exec(line) ?? [];
    const args = line.slice(words.length).split(' ').filter(Boolean);
    const [directory, seen] = [process.cwd(), this.agent.requests.length];
    this.region.changes = [];
    process.chdir(this.directory);
    const result = await this.agent
      .run(words, args, input, { environment: this.environment })
      .finally(() => process.chdir(directory));
    return { ...result, changes: this.region.changes, requests: this.agent.requests.slice(seen) };
  }

  async succeed(line: string, input = ''): Promise<Result> {
    const result = await this.run(line, input);
    if (result.code !== 0) throw new Error(`${line} has exited with ${result.code}: ${result.error}`);
    return result;
  }

  /** Lets something happen just before the region answers the next request of this kind. */
  before(route: string, act: () => unknown): void {
    this.script[route] = (request: SeenRequest) => {
      Reflect.deleteProperty(this.script, route);
      act();
      return this.region.answer(request);
    };
  }

  group(id = 'shop', at = 0): Group {
    return this.region.job(id).TaskGroups?.[at] as Group;
  }

  task(id = 'shop', at = 0): NonNullable<Group['Tasks']>[number] {
    return this.group(id, at).Tasks?.[0] as NonNullable<Group['Tasks']>[number];
  }

  /** The stored values that a task would get. */
  values(id = 'shop', at = 0): Readonly<Record<string, string>> {
    const { Env, Secrets } = this.task(id, at);
    const items = this.region.variables.get(Secrets?.[0]?.Path ?? '')?.Items ?? {};
    const keys = Object.entries(Env ?? {}).map(
      ([name, text]) => [name, text.split('${secret.env.')[1]?.slice(0, -1)] as const,
    );
    return Object.fromEntries(
      keys.flatMap(([name, key]) => (key === undefined ? [] : [[name, items[key] ?? '(lost)']])),
    );
  }
}

/** Ends the pauses between a command's attempts at once. Its time limits are longer, and stay. */
export function skipPauses(): void {
  jest.spyOn(SystemClock.prototype, 'setTimer').mockImplementation((ms, callback) => {
    const timer = setTimeout(callback, ms <= 2_000 ? 0 : ms);
    return { cancel: () => clearTimeout(timer) };
  });
}
