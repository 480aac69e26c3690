import { fields, type Infer } from '@steppe/domain/schema/internal';
import type { Clock, Metrics, MetricSource } from '@steppe/runtime';
import { isAhead } from '@steppe/runtime/internal';
import type { Leadership, RowIndexes, StateStore } from '@steppe/state';
import { defineRenamedTable, checkedJsonCodec } from '@steppe/state/internal';
import * as v from 'valibot';
import { BACKUP_METRICS } from '../metrics.js';

const KEY = 'last';

const LAST_BACKUP_ROW = fields({ createdMs: v.number() });
interface LastBackupRow extends Infer<typeof LAST_BACKUP_ROW>, RowIndexes {}

/** A single row, which exists once a backup has been verified. */
export const LAST_BACKUP = defineRenamedTable<LastBackupRow>(
  {
    name: 'last_backup',
    key: () => KEY,
    codec: checkedJsonCodec(LAST_BACKUP_ROW, ['createdMs']),
  },
  LAST_BACKUP_ROW,
);

interface LastBackupDeps {
  readonly state: Pick<StateStore, 'snapshot' | 'transact'>;
  readonly leadership: Pick<Leadership, 'isLeader'>;
  readonly clock: Clock;
}

/** Remembers when the region's last verified backup was made. */
export class LastBackup implements MetricSource {
  readonly name = 'last-backup';
  readonly #deps: LastBackupDeps;

  constructor(deps: LastBackupDeps) {
    this.#deps = deps;
  }

  /** A time in the future counts as now, because it would silence the alert. @returns the index of the write */
  async record(createdMs: number = Number.POSITIVE_INFINITY): Promise<number> {
    const row = { createdMs: Math.min(createdMs, Math.floor(this.#deps.clock.now())) };
    return (await this.#deps.state.transact((tx) => tx.put(LAST_BACKUP, row))).index;
  }

  /** Without a backup, or with one dated in the future, the age counts from 1970, so that one threshold covers all. */
  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    const { state, leadership, clock } = this.#deps;
    if (!leadership.isLeader) return;
    const storedMs = state.snapshot().get(LAST_BACKUP, KEY)?.createdMs ?? 0;
    const createdMs = isAhead(storedMs, clock.now()) ? 0 : storedMs;
    metrics.setGauge(BACKUP_METRICS.age, Math.max(0, Math.floor((clock.now() - createdMs) / 1_000)));
  }
}
