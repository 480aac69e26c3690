import { createTempDirectory, eventually, MockServer } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, watch, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { smallTask, STAYING_GROUP } from './job-parts.js';
import { RegionApi } from './region-api.js';
import type { ChaosRegion, Member } from './region.js';
import { runningTasks, SLEEP_SECONDS } from './running-tasks.js';

const PARTS = Array.from({ length: 50 }, (_, n) => `part ${n}\n`.repeat(1_000));
const TEMPLATE = 'rendered\n';
const WHOLE = hash('sha256', PARTS.join('') + TEMPLATE);
const START_WITHIN_MS = 120_000;
/** Logs the files that it finds. Like a database, it flushes what it changes, and nothing else. */
const SCRIPT = `cd "$NOMAD_TASK_DIR"
found="$(cat part-* template | sha256sum | cut -c-64) $(cat edited)"
if [ "$(cat edited)" = shipped ]; then echo changed >edited; sync edited .; fi
echo "$NOMAD_ALLOC_ID $found" >>"$1"
exec /bin/sleep ${SLEEP_SECONDS}
`;

/** A task on one worker, with an artifact and a template. Its log of starts is outside of the worker's disk. */
export class Witness {
  readonly #region: ChaosRegion;
  readonly #worker: Member;
  readonly #directory: string;
  readonly #log: string;
  readonly #jobId: string;
  #source: MockServer | undefined;

  constructor(region: ChaosRegion, worker: Member) {
    this.#region = region;
    this.#worker = worker;
    this.#directory = createTempDirectory(region.directory);
    this.#log = join(this.#directory, 'starts');
    this.#jobId = `witness-${basename(this.#directory).slice(-6)}`;
    const parts = Object.fromEntries(PARTS.map((text, n) => [`part-${100 + n}`, text]));
    for (const [name, text] of Object.entries({ ...parts, edited: 'shipped\n', script: SCRIPT, starts: '' }))
      writeFileSync(join(this.#directory, name), text);
    execFileSync('tar', ['-cf', 'files.tar', 'edited', ...Object.keys(parts)], { cwd: this.#directory });
  }

  get allocId(): string {
    return this.#starts()[0]?.[0] ?? '';
  }

  /** Resolves as soon as the task runs, so that a fault can come before its files have reached the disk. */
  async start(): Promise<void> {
    this.#source = await MockServer.start((_, reply) => reply.end(readFileSync(join(this.#directory, 'files.tar'))));
    const watcher = watch(this.#log);
    try {
      const started = once(watcher, 'change', { signal: AbortSignal.timeout(START_WITHIN_MS) }).catch(() => {
        throw new Error(`${this.#worker.name} starts no new task`);
      });
      await Promise.all([started, new RegionApi(this.#region).put('/v1/jobs', { Job: this.#job() })]);
    } finally {
      watcher.close();
    }
  }

  /** Waits for a start after a reboot, and checks the files that the task has found. */
  async expectRestart({ isChangeLost = false }: { readonly isChangeLost?: boolean } = {}): Promise<void> {
    await eventually(() => this.expectProcesses(1));
    const [, digest, edited] = this.#starts().at(-1) ?? [];
    if (digest !== WHOLE) throw new Error(`${this.#jobId} started with files that are not whole`);
    if (edited !== 'changed' && !isChangeLost) throw new Error(`${this.#jobId} lost the file that it had changed`);
  }

  /** Checks that the first process still runs, with its data. */
  async expectUndisturbed(): Promise<void> {
    this.expectData();
    const { length } = this.#starts();
    if (length !== 1) throw new Error(`${this.#jobId} was started ${length} times`);
    await eventually(() => this.expectProcesses(1));
  }

  expectProcesses(count: number): void {
    const { length } = runningTasks(this.#region.directory).filter(({ jobId }) => jobId === this.#jobId);
    if (length !== count) throw new Error(`${this.#jobId} runs ${length} times instead of ${count}`);
  }

  get hasData(): boolean {
    return existsSync(join(this.#worker.dataDirectory, 'alloc', this.allocId, 't/local/edited'));
  }

  get isDoubled(): boolean {
    return this.#starts().length > 1;
  }

  expectData(): void {
    if (!this.hasData) throw new Error(`${this.#worker.name} deleted the directory of ${this.#jobId}`);
  }

  async stop(): Promise<void> {
    await this.#source?.close();
    await new RegionApi(this.#region).purge(this.#jobId);
  }

  #starts(): readonly (readonly string[])[] {
    const lines = readFileSync(this.#log, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => line.split(' '));
  }

  #job(): object {
    const task = {
      ...smallTask('/bin/sh', [join(this.#directory, 'script'), this.#log]),
      Artifacts: [{ GetterSource: `${this.#source?.url}/files.tar`, RelativeDest: 'local' }],
      Templates: [{ EmbeddedTmpl: TEMPLATE, DestPath: 'local/template' }],
    };
    return {
      ID: this.#jobId,
      Constraints: [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: this.#worker.name }],
      TaskGroups: [{ ...STAYING_GROUP, Count: 1, EphemeralDisk: { SizeMB: 10 }, Tasks: [task] }],
    };
  }
}
