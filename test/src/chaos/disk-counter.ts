import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { smallTask, STAYING_GROUP } from './job-parts.js';

/** Counts in the disk, and logs each number that is stored there. A full disk only pauses it. */
const SCRIPT = `cd "$NOMAD_ALLOC_DIR/data"
n=$(cat counter 2>/dev/null || echo 0)
while sleep 0.2; do
  echo $((n + 1)) > next && sync next && mv next counter && sync . && n=$((n + 1)) && echo "$n $NOMAD_ALLOC_ID" >> "$1"
done
`;

/** A job that keeps a counter in a migrating disk. Its log is outside of the nodes' disks. */
export class DiskCounter {
  readonly jobId = 'counter';
  readonly #script: string;
  readonly #log: string;
  /** Allocations on another node than their predecessor, which a restore has taken back. */
  readonly #undone = new Set<string>();
  #version = 0;

  constructor(directory: string) {
    this.#script = join(directory, 'counter.sh');
    this.#log = join(directory, 'counter.log');
    writeFileSync(this.#script, SCRIPT);
    writeFileSync(this.#log, '');
  }

  /** The job in a version that needs a new allocation. */
  nextJob(): object {
    this.#version += 1;
    const Tasks = [smallTask('/bin/sh', [this.#script, this.#log, `${this.#version}`])];
    const EphemeralDisk = { SizeMB: 10, Migrate: true };
    return { ID: this.jobId, TaskGroups: [{ ...STAYING_GROUP, Count: 1, EphemeralDisk, Tasks }] };
  }

  /** The numbers that have been stored, with the allocation that stored each. */
  entries(): readonly { readonly count: number; readonly allocId: string }[] {
    const lines = readFileSync(this.#log, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => line.split(' ')).map(([count, allocId = '']) => ({ count: Number(count), allocId }));
  }

  /** How often the counter has passed from one allocation to another. */
  get handovers(): number {
    return this.entries().filter(({ allocId }, i, all) => i > 0 && allocId !== all[i - 1]?.allocId).length;
  }

  /** The predecessor of this allocation may go on from its own copy, because a disk does not migrate backwards. */
  undoMigration(allocId: string): void {
    this.#undone.add(allocId);
  }

  /** The places where the counter did not grow. Two copies of the task at a time also cause that. */
  regressions(): readonly string[] {
    return this.entries().flatMap(({ count, allocId }, i, all) => {
      const before = all[i - 1];
      if (before === undefined || count > before.count) return [];
      const own = all.findLast((entry, at) => at < i && entry.allocId === allocId);
      if (this.#undone.has(before.allocId) && own !== undefined && count > own.count) return [];
      return [`the counter went from ${before.count} in ${before.allocId} to ${count} in ${allocId}`];
    });
  }
}
