import { eventually } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { compileFunction } from 'node:vm';
import type { BuiltAgent } from '../../kit/built-agent.js';
import { Cluster } from '../../kit/cluster.js';
import { bundlePath } from '../../kit/programs.js';
import { RELEASE_ENVIRONMENT } from '../../upgrade/releases.js';
import type { Result } from './entries.js';

interface Allocation {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

export interface TaskRun {
  readonly output: string;
  readonly events: readonly string[];
}

export const attempt = (work: () => Promise<unknown>): Promise<Result> =>
  work().then(
    (value) => ({ value }),
    (error: unknown) => ({ error: errorMessage(error).slice(0, 300) }),
  );

/** A development agent of a built checkout, with ACLs and some extensions. */
export class CorpusAgent {
  readonly cluster = new Cluster();
  readonly agent: BuiltAgent;

  /** @param extensions - the source of each module, by its name */
  constructor(checkout: string, extensions: ReadonlyMap<string, string>) {
    const blocks = Array.from(
      extensions,
      ([name, source]) => `extension "${name}" { module = "${this.cluster.write(`${name}.mjs`, source)}" }`,
    );
    const config = ['acl { enabled = true }', ...blocks].join('\n');
    const executable = bundlePath('server', checkout);
    this.agent = this.cluster.add({ isDev: true, executable, environment: RELEASE_ENVIRONMENT, config });
  }

  /** @throws an `Error` with the last words of an agent that does not start */
  async start(): Promise<this> {
    await this.agent.start().catch(() => {
      throw new Error(this.agent.program.output.trim().split('\n').at(-1));
    });
    await this.agent.bootstrapAcl();
    await this.agent.waitForNodes(1);
    return this;
  }

  /** Runs a batch job with one task. @throws an `Error` unless it completes */
  async runTask(id: string, task: object): Promise<TaskRun> {
    const group = {
      Name: 'g',
      RestartPolicy: { Attempts: 0, Mode: 'fail' },
      ReschedulePolicy: { Attempts: 0, Unlimited: false },
      Tasks: [{ Name: 't', Resources: { CPU: 10, MemoryMB: 128 }, ...task }],
    };
    await this.agent.put('/v1/jobs', { Job: { ID: id, Type: 'batch', TaskGroups: [group] } });
    const { ID, ClientStatus, TaskStates } = await eventually(async () => {
      const [allocation] = await this.agent.json<readonly Allocation[]>(`/v1/job/${id}/allocations`);
      if (!/complete|failed/.test(allocation?.ClientStatus ?? '')) throw new Error(`${id} has not ended`);
      return allocation as Allocation;
    });
    const events = TaskStates['t']?.Events.map(({ DisplayMessage }) => DisplayMessage) ?? [];
    if (ClientStatus !== 'complete') throw new Error(`the task has failed: ${events.slice(1).join('; ')}`);
    const { status, text } = await this.agent.request(`/v1/client/fs/cat/${ID}?path=alloc/logs/t.stdout.0`);
    return { output: status === 200 ? text : '', events };
  }

  /** @param body - of the entry's check; by default it reads the entry's own route */
  check(name: string, body = `return get('/v1/corpus/${name}');`): Promise<Result> {
    const tools = {
      get: (path: string, token = this.agent.token) => this.agent.json(path, { token }),
      put: (path: string, value: object) => this.agent.put(path, value),
      run: async (task: object) => (await this.runTask(name, task)).output,
      until: (read: () => Promise<unknown>) =>
        eventually(async () => (await read()) || Promise.reject(new Error('not yet'))),
    };
    const run = compileFunction(`return (async () => {\n${body}\n})();`, Object.keys(tools));
    return attempt(() => run(...Object.values(tools)) as Promise<unknown>);
  }
}
