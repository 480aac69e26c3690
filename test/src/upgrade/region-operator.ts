import { eventually } from '@steppe/testing';
import { ApiClient } from '../kit/api-client.js';
import { Cluster } from '../kit/cluster.js';
import { startProgram } from './releases.js';

export const MANAGEMENT_TOKEN = '0a0a0a0a-0000-4000-8000-000000000001';

/** What an operator does with a region of any release. */
export class RegionOperator extends ApiClient {
  readonly cluster: Cluster;

  /** @param host - of the agent that gets the requests */
  constructor(directory: string, host: string) {
    super(`http://${host}:4646`, MANAGEMENT_TOKEN);
    this.cluster = new Cluster({ directory });
  }

  /** Runs a command of a build. @throws an `Error` unless it exits with one of the codes */
  async cli(checkout: string, args: readonly string[], codes: readonly number[] = [0]): Promise<string> {
    const program = startProgram(checkout, 'server', args, { NOMAD_ADDR: this.url, NOMAD_TOKEN: MANAGEMENT_TOKEN });
    const code = await program.exit;
    if (code === undefined || !codes.includes(code)) throw new Error(`${args.join(' ')}: ${code}\n${program.output}`);
    return program.output;
  }

  /** Repeats a request until its reply is accepted. */
  until<T>(path: string, isDone: (reply: T) => boolean): Promise<T> {
    return eventually(async () => {
      const reply = await this.json<T>(path);
      if (!isDone(reply)) throw new Error(`${path} is still ${JSON.stringify(reply)}`);
      return reply;
    });
  }

  /** Waits until a job has exactly this many allocations with a status. */
  async allocations(job: string, status: string, count: number): Promise<readonly AllocationStub[]> {
    const matching = (all: readonly AllocationStub[]) => all.filter(({ ClientStatus }) => ClientStatus === status);
    const path = `/v1/job/${job}/allocations`;
    return matching(await this.until<readonly AllocationStub[]>(path, (all) => matching(all).length === count));
  }

  /** Waits until the schedulers have nothing left to do. */
  async settle(): Promise<void> {
    await this.until<readonly { Status: string }[]>('/v1/evaluations', (all) =>
      all.every(({ Status }) => Status !== 'pending'),
    );
  }
}

export interface AllocationStub {
  readonly ID: string;
  readonly JobID: string;
  readonly NodeID: string;
  readonly EvalID: string;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Restarts: number; readonly StartedAt: string }>> | null;
}
