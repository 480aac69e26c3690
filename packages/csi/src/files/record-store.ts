import { existsSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ifPresent, keepUnreadable, readRecordFile } from '@steppe/client/internal';
import type { Schema } from '@steppe/domain/schema/internal';
import type { Logger } from '@steppe/runtime';
import { makeDirectoryDurablySync, replaceFile, syncDirectory } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';

/** Durable records. Calls for one name must not overlap. */
export interface RecordStore<T> {
  load(): Promise<readonly T[]>;
  save(name: string, record: T): Promise<void>;
  remove(name: string): Promise<void>;
}

/** Keeps each record in a JSON file. */
export class FileRecordStore<T> implements RecordStore<T> {
  readonly #directory: string;
  readonly #schema: Schema<T>;
  readonly #logger: Logger;

  constructor(directory: string, schema: Schema<T>, logger: Logger) {
    this.#directory = directory;
    this.#schema = schema;
    this.#logger = logger;
  }

  async load(): Promise<readonly T[]> {
    const records: T[] = [];
    for (const name of ifPresent(() => readdirSync(this.#directory)) ?? []) {
      const file = join(this.#directory, name);
      try {
        if (name.endsWith('.json')) records.push(v.parse(this.#schema, await readRecordFile(file)));
      } catch (error) {
        this.#logger.error('failed to read CSI record', {
          file,
          copy: await keepUnreadable(file),
          error: errorMessage(error),
        });
      }
    }
    return records;
  }

  async save(name: string, record: T): Promise<void> {
    makeDirectoryDurablySync(this.#directory, 0o700);
    await replaceFile(join(this.#directory, `${name}.json`), JSON.stringify(record));
  }

  async remove(name: string): Promise<void> {
    await rm(join(this.#directory, `${name}.json`), { force: true });
    if (existsSync(this.#directory)) await syncDirectory(this.#directory);
  }
}
