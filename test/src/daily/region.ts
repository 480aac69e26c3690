import { eventually, jobSpec, type Program } from '@steppe/testing';
import { equal } from 'node:assert/strict';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { steppe } from '../kit/programs.js';

type JobChanges = Parameters<typeof jobSpec>[1];

const RAW_EXEC = 'plugin "raw_exec" { config { enabled = true } }';

/** A server and two workers, with ACLs. Jobs run on `node`, and commands go through `entry`, so they take two hops. */
export class DailyRegion {
  readonly cluster = new Cluster({ hasAcl: true });
  readonly auditFile = join(this.cluster.directory, 'audit.log');
  readonly server = this.cluster.addServer({
    name: 'server',
    server: 'bootstrap_expect = 1 heartbeat_grace = "10m"',
    config: `audit_log { enabled = true path = "${this.auditFile}" }`,
  });
  readonly node = this.cluster.addWorker({
    name: 'node',
    servers: [this.server.host],
    config: `${RAW_EXEC} limits { http_max_conns_per_client = 0 }`,
  });
  readonly entry = this.cluster.addWorker({
    name: 'entry',
    servers: [this.server.host],
    config: `${RAW_EXEC} limits { http_max_conns_per_client = 20 }`,
  });

  /** Registers a job with small tasks and quick updates. */
  async register(id: string, { job, group, task }: JobChanges = {}): Promise<void> {
    const Job = jobSpec(id, {
      job: { Constraints: [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: 'node' }], ...job },
      group: { EphemeralDisk: { SizeMB: 20 }, Update: { MaxParallel: 100, MinHealthyTime: 1e6 }, ...group },
      task: { Resources: { CPU: 1, MemoryMB: 256 }, LogConfig: { MaxFiles: 3, MaxFileSizeMB: 1 }, ...task },
    });
    await this.server.put('/v1/jobs', { Job });
  }

  /** @returns the IDs of the allocations of a version, once this many have the status */
  waitForAllocs(job: string, { count = 1, version = 0, status = 'running' } = {}): Promise<readonly string[]> {
    return eventually(async () => {
      const all = await this.server.json<{ ID: string; ClientStatus: string; JobVersion: number }[]>(
        `/v1/job/${job}/allocations`,
      );
      const found = all.filter(({ ClientStatus, JobVersion }) => ClientStatus === status && JobVersion === version);
      equal(found.length, count, JSON.stringify(all));
      return found.map(({ ID }) => ID);
    });
  }

  /** Starts a command that runs until it is interrupted. */
  spawn(name: string, ...args: readonly string[]): Program {
    return steppe(...name.split(' '), `-address=${this.entry.url}`, `-token=${this.server.token}`, ...args);
  }

  /** Writes a policy for the default namespace. @returns the flag for a new token with it */
  async grant(Name: string, rules: string): Promise<string> {
    await this.server.put(`/v1/acl/policy/${Name}`, { Name, Rules: `namespace "default" { ${rules} }` });
    const token = await this.server.put<{ SecretID: string }>('/v1/acl/token', { Type: 'client', Policies: [Name] });
    return `-token=${token.SecretID}`;
  }
}

export async function interrupt(program: Program): Promise<void> {
  program.kill('SIGINT');
  equal(await program.exit, 0, program.stderr);
}

/** The port on which `steppe port-forward` listens. */
export async function waitForLocalPort(program: Program): Promise<number> {
  await program.waitFor(' to port ');
  return Number(/^Forwarding 127\.0\.0\.1:(\d+) /.exec(program.stdout)?.[1]);
}
