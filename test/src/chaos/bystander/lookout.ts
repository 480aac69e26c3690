// What the team is told. The watcher runs as a job, and the workstation receives its messages.
import { eventually } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ADDRESSES } from '../../docs/page-reader.js';
import type { IngressCluster } from '../../ingress/ingress-cluster.js';

const RECEIVER = `http://${ADDRESSES.workstation}:8099`;
const PROGRAM = `require('http').createServer((request, response) => {
  request.on('data', (chunk) => require('fs').appendFileSync('/run/shared/told', chunk + '\\n'));
  request.on('end', () => response.end());
}).listen(8099);`;
/** Within this time, whatever holds is told. */
const PROMISED_MS = 120_000;

export class Lookout {
  readonly #cluster: IngressCluster;
  /** What doctor finds on these hosts anyway. */
  #standing: readonly string[] = [];

  constructor(cluster: IngressCluster) {
    this.#cluster = cluster;
  }

  get text(): string {
    return readFileSync(join(this.#cluster.hosts.shared, 'told'), 'utf8');
  }

  /** Such as `[ended] nodes.down: node client-2 (0f3a77c1)`. */
  get lines(): readonly string[] {
    const all = this.text.split('\n').filter((line) => line.startsWith('['));
    return all.filter((line) => !this.#standing.some((each) => line.endsWith(each)));
  }

  async start(): Promise<void> {
    const cluster = this.#cluster;
    writeFileSync(join(cluster.hosts.shared, 'receiver.cjs'), PROGRAM);
    await cluster.run('touch /run/shared/told; (setsid node /run/shared/receiver.cjs > /run/receiver.log 2>&1 &)');
    await eventually(() => cluster.run(`env curl -sSf ${RECEIVER}`));
    const { Findings } = JSON.parse(await cluster.run('env steppe doctor -json || true')) as {
      readonly Findings: readonly { readonly ID: string; readonly Subjects: readonly string[] }[];
    };
    this.#standing = Findings.flatMap(({ ID, Subjects }) => Subjects.map((subject) => `${ID}: ${subject}`));
    await cluster.steppe(`notifications enable -format=ntfy -webhook=${RECEIVER}`);
  }

  async countRestarts(): Promise<number> {
    const text = await this.#cluster.steppe('job allocs -json -namespace=steppe-notifications steppe-notifications');
    const all = JSON.parse(text) as readonly {
      readonly TaskStates: { readonly watcher: { readonly Restarts: number } };
    }[];
    return all.reduce((sum, { TaskStates }) => sum + TaskStates.watcher.Restarts, 0);
  }

  /** Waits for what may still be told. @returns all that was */
  async settle(): Promise<readonly string[]> {
    await pause(PROMISED_MS);
    return this.lines;
  }
}
