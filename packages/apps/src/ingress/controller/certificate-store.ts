import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import {
  byPreference,
  ISSUED_PREFIX,
  parseAcmeStorage,
  parseCertificate,
  pathOf,
  STORED_CERTIFICATE,
  storeCertificate,
  type Certificate,
  type Preference,
} from '../certificates.js';
import { SHARED_STORAGE } from '../layout.js';
import { readOrEmpty, readState, writeState } from './state-file.js';

const COPIES = v.record(v.string(), v.object({ ...STORED_CERTIFICATE.entries, version: v.string() }));
/** A clock that is ahead must not delete what is valid. */
const KEPT_AFTER_END_MS = 90 * 86_400_000;

interface StoreOptions {
  readonly directory: string;
  /** The URL of the ACME directory. */
  readonly server: string;
  /** The file of the issuer that runs now. */
  readonly storage: string;
}

/** The certificates in the region's variables and in the files of issuers. It has them all without the servers too. */
export class CertificateStore {
  readonly #options: StoreOptions;
  readonly #client: ApiClient;
  readonly #file: string;
  /** Of the variables, by their paths. */
  #copies: v.InferOutput<typeof COPIES>;
  #issued: readonly Certificate[] = [];

  constructor(options: StoreOptions, client: ApiClient) {
    this.#options = options;
    this.#client = client;
    this.#file = join(options.directory, 'variables.json');
    this.#copies = readState(this.#file, COPIES) ?? {};
    // Traefik does not replace its file atomically, and orders nothing after it has started with a corrupt one.
    if (parseAcmeStorage(readOrEmpty(options.storage), options.server) === undefined) rmSync(options.storage);
  }

  get all(): readonly Certificate[] {
    return [...Object.values(this.#copies).flatMap((each) => parseCertificate(each) ?? []), ...this.#issued];
  }

  /** Keeps what it has seen, because a file is empty while Traefik writes it. */
  readIssued(preference: Preference): void {
    const { directory, server } = this.#options;
    const found = [join(directory, basename(SHARED_STORAGE)), ...this.#listStorages()].flatMap(
      (file) => parseAcmeStorage(readOrEmpty(file), server, basename(file).split('-')[1]) ?? [],
    );
    const worstFirst = [...found, ...this.#issued].toSorted(byPreference(preference)).toReversed();
    this.#issued = [...new Map(worstFirst.map((each) => [pathOf(each), each])).values()];
  }

  async readVariables(): Promise<void> {
    const copies: v.InferOutput<typeof COPIES> = {};
    for (const { Path: path, ModifyIndex, ModifyTime } of (await this.#client.get('/v1/vars', {
      prefix: 'certificates/',
    })) ?? []) {
      const version = `${ModifyIndex} ${ModifyTime}`;
      const known = this.#copies[path];
      const items =
        known?.version === version ? known : (await unlessMissing(this.#client.get('/v1/var/{path}', { path })))?.Items;
      const { success, output } = v.safeParse(STORED_CERTIFICATE, items);
      if (success) copies[path] = { ...output, version };
    }
    this.#copies = copies;
    writeState(this.#file, copies);
  }

  /** Stores what issuers have got, and deletes what is of no more use. */
  async writeVariables(preference: Preference): Promise<void> {
    const unsaved = this.#issued.filter((each) => {
      const stored = parseCertificate(this.#copies[pathOf(each)]);
      return each.untilMs > preference.nowMs && (stored === undefined || byPreference(preference)(each, stored) < 0);
    });
    for (const each of unsaved) await storeCertificate(this.#client, each);
    for (const [path, copy] of Object.entries(this.#copies)) {
      const isOld = (parseCertificate(copy)?.untilMs ?? 0) + KEPT_AFTER_END_MS < preference.nowMs;
      if (unsaved.length === 0 && isOld && path.startsWith(ISSUED_PREFIX))
        await this.#client.delete('/v1/var/{path}', { path });
    }
    if (unsaved.length === 0) for (const file of this.#listStorages()) if (file !== this.#options.storage) rmSync(file);
  }

  #listStorages(): readonly string[] {
    const { directory } = this.#options;
    return readdirSync(directory)
      .filter((name) => name.startsWith('issuer-'))
      .map((name) => join(directory, name));
  }
}
