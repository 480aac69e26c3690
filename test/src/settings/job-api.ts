import { eventually } from '@steppe/testing';
import { getJson, request } from '../kit/requests.js';

interface TaskState {
  readonly State: string;
  readonly Restarts: number;
  readonly StartedAt: string;
  readonly FinishedAt: string;
  readonly Events: readonly {
    readonly Type: string;
    readonly DisplayMessage: string;
    /** Unix nanoseconds. */
    readonly Time: number;
  }[];
}

export interface Alloc {
  readonly ID: string;
  readonly NodeName: string;
  readonly JobVersion: number;
  readonly CreateIndex: number;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
  readonly ClientDescription: string;
  readonly FollowupEvalID: string;
  readonly DeploymentStatus: { readonly Healthy: boolean | null; readonly Timestamp: string } | null;
  readonly TaskStates: Readonly<Record<string, TaskState>> | null;
}

export interface Evaluation {
  readonly Status: string;
  readonly WaitUntil: string;
  readonly FailedTGAllocs: Readonly<Record<string, Readonly<Record<string, unknown>>>> | null;
}

/** Additional lines for the blocks of a job file with the group `g` and its task `t`. */
export interface JobParts {
  readonly job?: string;
  readonly group?: string;
  readonly task?: string;
  /** Shell script of the task. */
  readonly script?: string;
  readonly driver?: string;
  readonly resources?: string;
}

/** A block with one argument or inner block on each line. */
export const block = (head: string, ...lines: readonly string[]): string => [`${head} {`, ...lines, '}\n'].join('\n');

export const taskBlock = (name: string, parts: JobParts): string => {
  const { task = '', script = 'exec sleep 600', driver = 'raw_exec', resources = 'cpu = 1\nmemory = 32' } = parts;
  const config = block('config', 'command = "/bin/sh"', `args = ["-c", ${JSON.stringify(script)}]`);
  return block(`task "${name}"`, `driver = "${driver}"`, config, block('resources', resources), task);
};

export const jobFile = (id: string, parts: JobParts): string =>
  block(`job "${id}"`, parts.job ?? '', block('group "g"', parts.group ?? '', taskBlock('t', parts)));

/** Submits job files to an agent and reads what becomes of them. */
export class JobApi {
  readonly #url: () => string;
  #jobs = 0;

  constructor(url: () => string) {
    this.#url = url;
  }

  get<T>(path: string): Promise<T> {
    return getJson(`${this.#url()}/v1/${path}`);
  }

  /** @throws an `Error` with the text of a refusal */
  async put<T>(path: string, body: object = {}, method = 'PUT'): Promise<T> {
    const { status, text } = await request(`${this.#url()}/v1/${path}`, { method, body });
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  newId(): string {
    this.#jobs += 1;
    return `job-${this.#jobs}`;
  }

  parse(JobHCL: string): Promise<Record<string, unknown>> {
    return this.put('jobs/parse', { JobHCL });
  }

  /** Registers a job, and waits for its evaluation if it has one. */
  async register(Job: object): Promise<Evaluation | undefined> {
    return this.#processed(await this.put('jobs', { Job }));
  }

  /** Registers a job file. @returns the id of the job */
  async run(parts: JobParts, id = this.newId()): Promise<string> {
    await this.register(await this.parse(jobFile(id, parts)));
    return id;
  }

  async evaluate(id: string): Promise<void> {
    await this.#processed(await this.put(`job/${id}/evaluate`, { JobID: id }));
  }

  async stop(id: string): Promise<void> {
    await this.put(`job/${id}`, {}, 'DELETE');
  }

  /** The allocations of a job, oldest first. */
  async allocs(id: string): Promise<readonly Alloc[]> {
    return (await this.get<Alloc[]>(`job/${id}/allocations`)).toSorted((a, b) => a.CreateIndex - b.CreateIndex);
  }

  /** Waits until the newest allocation of a job has a status. */
  reached(id: string, status: string): Promise<Alloc> {
    return eventually(async () => {
      const alloc = (await this.allocs(id)).at(-1);
      if (alloc?.ClientStatus !== status) throw new Error(`${id} is not ${status}: ${JSON.stringify(alloc)}`);
      return alloc;
    });
  }

  /** Reads a file of an allocation. @returns the error if that fails */
  async file({ ID }: Alloc, path: string): Promise<string> {
    return (await request(`${this.#url()}/v1/client/fs/cat/${ID}?path=${path}`)).text;
  }

  async #processed({ EvalID }: { readonly EvalID: string }): Promise<Evaluation | undefined> {
    if (EvalID === '') return undefined;
    return eventually(async () => {
      const evaluation = await this.get<Evaluation>(`evaluation/${EvalID}`);
      if (evaluation.Status === 'pending') throw new Error(`evaluation ${EvalID} is pending`);
      return evaluation;
    });
  }
}
