import { eventually } from '@steppe/testing';
import { TestHosts } from '../docs/test-hosts.js';

export const [MACHINE, OUTSIDER] = ['10.0.0.11', '10.0.0.2'];

interface Outcome {
  readonly code: number | undefined;
  readonly output: string;
}

interface Allocation {
  readonly ID: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { DisplayMessage: string }[] }>> | null;
}

/** A machine with a server and a client, and another host of its network. */
export class RegionOnHosts {
  readonly hosts = new TestHosts();
  /** How the outsider reaches the API. */
  url = `http://${MACHINE}:4646`;

  async create(): Promise<void> {
    await this.hosts.create({ machine: MACHINE, outsider: OUTSIDER });
  }

  try(host: 'machine' | 'outsider', command: string): Promise<Outcome> {
    const found = this.hosts.all.find(({ name }) => name === host);
    if (found === undefined) throw new Error('the hosts have not been created');
    return found.run(command);
  }

  /** @throws if the command fails */
  async run(command: string, host: 'machine' | 'outsider' = 'machine'): Promise<string> {
    const { code, output } = await this.try(host, command);
    if (code !== 0) throw new Error(`${host}: \`${command}\` exited with ${code}:\n${output}`);
    return output.trim();
  }

  async read<T>(path: string): Promise<T> {
    return JSON.parse(await this.run(`steppe operator api '${path}' 2>/dev/null`)) as T;
  }

  /** The status of a request that the outsider sends without a token. */
  statusForOutsider(path: string): Promise<string> {
    return this.run(`env curl -sk -o /dev/null -w '%{http_code}' '${this.url}${path}'`, 'outsider');
  }

  /** Submits a batch job whose only task has these lines. */
  submit(id: string, task: string, job = ''): Promise<Outcome> {
    const group = `group "g" {\nrestart { attempts = 0 }\nreschedule { attempts = 0 }\ntask "t" {\n${task}\n}\n}`;
    return this.try(
      'machine',
      `steppe job run -detach - <<'END'\njob "${id}" {\ntype = "batch"\n${job}\n${group}\n}\nEND`,
    );
  }

  /** What the task of a job has printed, once it has printed anything. */
  outputOf(id: string): Promise<string> {
    return eventually(async () => {
      const [allocation] = await this.read<readonly Allocation[]>(`/v1/job/${id}/allocations`);
      const output = await this.run(`steppe alloc logs ${allocation?.ID}`);
      if (output === '') throw new Error(`the task has printed nothing: ${await this.eventsOf(id)}`);
      return output;
    });
  }

  async eventsOf(id: string): Promise<string> {
    const allocations = await this.read<readonly Allocation[]>(`/v1/job/${id}/allocations`);
    const events = allocations.flatMap(({ TaskStates }) => TaskStates?.['t']?.Events ?? []);
    return events.map(({ DisplayMessage }) => DisplayMessage).join('\n');
  }
}
