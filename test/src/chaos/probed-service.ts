import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { request } from '../kit/requests.js';
import { smallTask, STAYING_GROUP } from './job-parts.js';

const PAUSE_MS = 100;
const TIMEOUT_MS = 5_000;
/** Long enough for a drain that does not wait for the check to cause an outage. */
const WARM_UP_MS = 2_000;

/** Announces its port in a directory, so that probes need no server. */
const SCRIPT = `const { createServer } = require('node:http');
const { writeFileSync } = require('node:fs');
const port = process.env.NOMAD_PORT_http;
const announce = () => writeFileSync(process.argv[2] + '/' + port, '');
setTimeout(() => createServer((_, reply) => reply.end()).listen(port, '127.0.0.1', announce), ${WARM_UP_MS});
`;

/** A service with two instances that take a while to answer. */
export class ProbedService {
  readonly jobId = 'web';
  readonly outages: string[] = [];
  probes = 0;
  readonly #script: string;
  readonly #ports: string;

  constructor(directory: string) {
    this.#script = join(directory, 'web.cjs');
    this.#ports = join(directory, 'web-ports');
    writeFileSync(this.#script, SCRIPT);
    mkdirSync(this.#ports);
  }

  get job(): object {
    const Checks = [{ Type: 'tcp', Interval: 1e9, Timeout: 1e9 }];
    const group = {
      ...STAYING_GROUP,
      Count: 2,
      EphemeralDisk: { SizeMB: 10 },
      Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
      Services: [{ Name: this.jobId, Provider: 'nomad', PortLabel: 'http', Checks }],
      Tasks: [smallTask(process.execPath, [this.#script, this.#ports])],
    };
    return { ID: this.jobId, TaskGroups: [group] };
  }

  /** Number of instances that answer. */
  async answering(): Promise<number> {
    const answers = await Promise.all(readdirSync(this.#ports).map((port) => this.#answers(port)));
    return answers.filter(Boolean).length;
  }

  /** Probes the service until `work` has settled. @param name - of the work, for the report */
  async during(name: string, work: Promise<void>): Promise<void> {
    const over = work.then(
      () => true,
      () => true,
    );
    let misses = 0;
    do {
      this.probes += 1;
      if ((await this.answering()) === 0) misses += 1;
    } while (!(await Promise.race([over, pause(PAUSE_MS, false)])));
    if (misses > 0) this.outages.push(`no instance answered ${misses} probes: ${name}`);
    await work;
  }

  async #answers(port: string): Promise<boolean> {
    try {
      await request(`http://127.0.0.1:${port}/`, { withinMs: TIMEOUT_MS });
      return true;
    } catch (error) {
      const { cause } = error as { readonly cause?: NodeJS.ErrnoException };
      if (cause?.code === 'ECONNREFUSED') rmSync(join(this.#ports, port), { force: true });
      return false;
    }
  }
}
