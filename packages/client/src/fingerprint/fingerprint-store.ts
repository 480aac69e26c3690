import { decodeStored, fields, NODE_RESOURCES, record } from '@steppe/domain/schema/internal';
import type { Logger } from '@steppe/runtime';
import { replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { readRecordFile } from '../host/record-file.js';
import type { Fingerprint } from './fingerprinter.js';

/** By the name of the fingerprinter. */
type Fingerprints = ReadonlyMap<string, Fingerprint>;

/** Keeps the last results across restarts. Never rejects, because a node also works without them. */
export interface FingerprintStore {
  load(): Promise<Fingerprints>;
  save(fingerprints: Fingerprints): Promise<void>;
}

const FORMAT = 1;

/** A fingerprinter detects only some of the resources. Missing lists of networks are read as empty ones. */
const RESOURCES = fields({
  ...v.partial(v.object(NODE_RESOURCES.entries)).entries,
  networks: NODE_RESOURCES.entries.networks,
  interfaces: v.unwrap(NODE_RESOURCES.entries.interfaces),
});
const FINGERPRINT = fields({ attributes: record(v.string()), resources: v.exactOptional(RESOURCES) });

export class FileFingerprintStore implements FingerprintStore {
  readonly #file: string;
  readonly #logger: Logger;

  constructor(file: string, { logger }: { readonly logger: Logger }) {
    this.#file = file;
    this.#logger = logger;
  }

  async load(): Promise<Fingerprints> {
    try {
      const stored = await readRecordFile(this.#file);
      const { format, fingerprints } = Object(stored) as Readonly<Record<string, unknown>>;
      if (format !== FORMAT) throw new Error(`unknown format ${JSON.stringify(format)}`);
      return new Map(
        Object.entries(Object(fingerprints) as object).map(([name, value]) => [
          name,
          decodeStored(FINGERPRINT, value, { name }) as Fingerprint,
        ]),
      );
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#warn('failed to read stored fingerprints', error);
      return new Map();
    }
  }

  async save(found: Fingerprints): Promise<void> {
    const entries = [...found].map(([name, { attributes, resources }]) => [name, { attributes, resources }] as const);
    try {
      const content = JSON.stringify({ format: FORMAT, fingerprints: Object.fromEntries(entries) });
      await replaceFile(this.#file, content, { flush: 'file' });
    } catch (error) {
      this.#warn('failed to store fingerprints', error);
    }
  }

  #warn(message: string, error: unknown): void {
    this.#logger.warn(message, { file: this.#file, error: errorMessage(error) });
  }
}
