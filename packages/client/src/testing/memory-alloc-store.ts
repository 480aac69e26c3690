import type { AllocRecord, AllocStore } from '../alloc/alloc-record.js';

/** Stores copies of records in memory, as a disk would. */
export class MemoryAllocStore implements AllocStore {
  readonly unreadable = (): readonly never[] => [];
  readonly records = new Map<string, AllocRecord>();
  isFull = false;

  load(): Promise<readonly AllocRecord[]> {
    return Promise.resolve([...this.records.values()].map(copy));
  }

  async save(record: AllocRecord): Promise<void> {
    if (this.isFull) throw new Error('ENOSPC: no space left on device');
    this.records.set(record.allocation.id, copy(record));
  }

  async remove(allocId: string): Promise<void> {
    this.records.delete(allocId);
  }
}

const copy = (record: AllocRecord): AllocRecord => JSON.parse(JSON.stringify(record)) as AllocRecord;
