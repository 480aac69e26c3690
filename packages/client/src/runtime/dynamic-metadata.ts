import { decodeValue, jsonMap } from '@steppe/domain/decoding/internal';
import type { Logger } from '@steppe/runtime';
import { replaceFile, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import * as v from 'valibot';
import { clientError } from '../errors.js';
import { keepUnreadable, readRecordFile } from '../host/record-file.js';

type Metadata = Readonly<Record<string, string>>;
/** `null` unsets a key. */
export type MetadataChanges = Readonly<Record<string, string | null>>;

export interface DynamicMetadataOptions {
  readonly configured: Metadata;
  /** `undefined` if the node keeps nothing across a restart. */
  readonly file: string | undefined;
}

const FORMAT = 1;
const MAX_KEY_LENGTH = 256;
/** As JSON. An eighth of what a registration may have; every server keeps it in memory for every node. */
const MAX_BYTES = 64 * 1_024;
const IDENTIFIER = /^[\p{ID_Start}_][\p{ID_Continue}-]*$/u;

const METADATA_FILE = v.object({
  format: v.literal(FORMAT, ({ received }) => `unknown format ${received}`),
  meta: jsonMap(v.nullable(v.string('its metadata is not a map of strings'))),
});

/** The metadata that is set while a node runs, on top of that in its configuration. */
export class DynamicMetadata {
  readonly #options: DynamicMetadataOptions;
  readonly #logger: Logger;
  readonly #writes = new SerialQueue();
  #overrides: MetadataChanges = {};
  #effective: Metadata;

  constructor(options: DynamicMetadataOptions, { logger }: { readonly logger: Logger }) {
    this.#options = options;
    this.#logger = logger;
    this.#effective = options.configured;
  }

  get overrides(): MetadataChanges {
    return this.#overrides;
  }

  /** The same object until something changes. */
  get effective(): Metadata {
    return this.#effective;
  }

  /** Never rejects: without its file, the node has the configured metadata. */
  async load(): Promise<void> {
    const { file } = this.#options;
    if (file === undefined) return;
    try {
      this.#use(decodeValue(METADATA_FILE, await readRecordFile(file)).meta);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
      const copy = await keepUnreadable(file).catch(() => '');
      this.#logger.error('failed to read dynamic node metadata', { file, copy, error: errorMessage(error) });
    }
  }

  /** Stores all changes or none. Rejects with CLIENT_METADATA_INVALID, or file system errors. */
  async apply(changes: MetadataChanges): Promise<void> {
    const entries = Object.entries(changes);
    if (entries.length === 0) throw invalid('missing required Meta object');
    for (const [key, value] of entries) validate(key, value);
    const { configured, file } = this.#options;
    await this.#writes.run(async () => {
      const meta = Object.fromEntries(
        Object.entries({ ...this.#overrides, ...changes }).filter(
          ([key, value]) => value !== null || Object.hasOwn(configured, key),
        ),
      );
      const bytes = Buffer.byteLength(JSON.stringify(meta));
      if (bytes > MAX_BYTES) throw invalid(`dynamic metadata would have ${bytes} bytes; the limit is ${MAX_BYTES}`);
      if (file !== undefined) await replaceFile(file, JSON.stringify({ format: FORMAT, meta }));
      this.#use(meta);
    });
  }

  /** Spreads and `fromEntries` define own properties, so a key such as `__proto__` is like any other. */
  #use(overrides: MetadataChanges): void {
    const all = Object.entries({ ...this.#options.configured, ...overrides });
    this.#overrides = overrides;
    this.#effective = Object.fromEntries(all.filter((entry): entry is [string, string] => entry[1] !== null));
  }
}

function validate(key: string, value: string | null): void {
  if (key === '') throw invalid('metadata keys must not be empty');
  if (key.length > MAX_KEY_LENGTH) throw invalid(`metadata keys must not be longer than ${MAX_KEY_LENGTH} characters`);
  if (!key.split('.').every((part) => IDENTIFIER.test(part))) {
    throw invalid(`${goQuote(key)} is invalid; metadata keys must be valid dotted hcl identifiers`);
  }
  // No task could start with it in its environment.
  if (value?.includes('\0') === true) throw invalid(`the value of ${goQuote(key)} must not contain a null character`);
}

const invalid = (message: string): Error => clientError({ code: 'CLIENT_METADATA_INVALID' }, message);
