import { eventually, ownLoopbackHost, Program, removeDirectory } from '@steppe/testing';
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { steppePath } from '../e2e/built-agent.js';
import { getJson, request } from '../e2e/cluster-agents.js';
import { killTasksIn } from '../e2e/kill-tasks.js';

export interface Outcome {
  readonly id: string;
  readonly status: string;
  readonly output: string;
  /** The messages of the task's events, one per line. */
  readonly events: string;
}

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

/** The built app with both roles, which runs the batch jobs of many tests side by side. */
export class BuiltNode {
  readonly directory = mkdtempSync(join(tmpdir(), 'steppe-keys-'));
  readonly host = ownLoopbackHost();
  readonly url = `http://${this.host}:4646`;
  #program: Program | undefined;
  #jobs = 0;

  async start(text: string, environment: Readonly<Record<string, string>> = {}): Promise<Program> {
    const { directory, host } = this;
    const file = join(directory, 'agent.hcl');
    chmodSync(directory, 0o755);
    writeFileSync(
      file,
      `data_dir = "${directory}/data" bind_addr = "${host}"
       advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
       server { enabled = true bootstrap_expect = 1 scheduler_threads = false }
       client { enabled = true network_interface = "lo" cpu_total_compute = 4000 gc_interval = "1h" }
       ${text}`,
    );
    this.#program = new Program(steppePath, ['agent', `-config=${file}`], { environment });
    await this.#program.waitFor('==> Steppe agent started!');
    await eventually(() => getJson(`${this.url}/v1/jobs`));
    return this.#program;
  }

  /** Runs a task to its end, without restarts. */
  async run(Driver: string, Config: object, rest: object = {}): Promise<Outcome> {
    const ID = `job-${(this.#jobs += 1)}`;
    const Tasks = [{ Name: 'main', Driver, Config, Resources: { CPU: 1, MemoryMB: 128 }, ...rest }];
    const never = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    const body = { Job: { ID, Type: 'batch', TaskGroups: [{ Name: 'g', ...never, Tasks }] } };
    const { status, text } = await request(`${this.url}/v1/jobs`, { method: 'PUT', body });
    if (status !== 200) throw new Error(text);
    const alloc = await eventually(async () => {
      const [found] = await getJson<Alloc[]>(`${this.url}/v1/job/${ID}/allocations`);
      if (found === undefined || !['complete', 'failed'].includes(found.ClientStatus))
        throw new Error(JSON.stringify(found));
      return found;
    });
    const log = await request(`${this.url}/v1/client/fs/logs/${alloc.ID}?task=main&type=stdout&plain=true`);
    return {
      id: alloc.ID,
      status: alloc.ClientStatus,
      output: log.status === 200 ? log.text.trim() : '',
      events: (alloc.TaskStates['main']?.Events ?? []).map(({ DisplayMessage }) => DisplayMessage).join('\n'),
    };
  }

  /** Leaves the tasks running. */
  async stopAgent(): Promise<void> {
    this.#program?.kill('SIGTERM');
    await this.#program?.exit;
  }

  async stop(): Promise<void> {
    await this.stopAgent();
    killTasksIn(this.directory);
  }

  async remove(): Promise<void> {
    await this.stop();
    removeDirectory(this.directory);
  }
}

export const shell = (script: string, rest: object = {}): object => ({
  command: '/bin/sh',
  args: ['-c', script],
  ...rest,
});
