import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { createKey } from '@steppe/certificates';
import { mapLimit, replaceFile } from '@steppe/runtime/internal';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { ISSUED_PREFIX, shortDigest } from '../certificate-paths.js';
import {
  accountPath,
  authorityOf,
  byPreference,
  parseAcmeAccount,
  parseAcmeStorage,
  parseCertificate,
  pathOf,
  storeAccount,
  storeCertificate,
  STORED_CERTIFICATE,
  type Certificate,
  type Preference,
} from '../job/certificates.js';
import { SHARED_STORAGE } from '../job/layout.js';
import { readOrEmpty, readState, writeState } from './state-file.js';

const CERTIFICATE = v.object({
  ...STORED_CERTIFICATE.entries,
  names: v.pipe(v.array(v.string()), v.readonly()),
  fromMs: v.number(),
  untilMs: v.number(),
});
/** `chain` and `key` name a file, which Traefik reads. So neither the memory nor each change of routes carries them. */
const COPY = v.object({ ...CERTIFICATE.entries, version: v.string() });
const OWN_STATE = v.object({
  /** Those that are not variables yet. */
  unsaved: v.array(CERTIFICATE),
  account: v.optional(v.object({ path: v.string(), key: v.string(), isSaved: v.boolean() })),
});
/** Where 0.5.0 has its copies. */
const EARLIER_COPIES = 'variables.json';
/** A clock that is ahead must not delete what is valid. */
const KEPT_AFTER_END_MS = 90 * 86_400_000;
/** Time for the proxy to read its configuration, and for the rollback of an upgrade. */
export const SPARE_FILE_MS = 600_000;
const AT_ONCE = 8;

type Copy = v.InferOutput<typeof COPY>;

interface StoreOptions {
  readonly directory: string;
  /** The URL of the ACME directory. */
  readonly server: string;
}

/** What the proxy has been given. */
export interface Usage {
  readonly presented: readonly Certificate[];
  readonly hosts: readonly string[];
  /** How many certificates for other hosts each namespace may keep. One that is not listed keeps all. */
  readonly spares: ReadonlyMap<string, number>;
}

/** The certificates and the account in the region's variables. It has them without the servers too. */
export class CertificateStore {
  readonly #directory: string;
  readonly #accountPath: string;
  readonly #client: ApiClient;
  /** Of the variables, by their paths. */
  #copies: Map<string, Copy>;
  /** By the paths that they will have. */
  readonly #unsaved: Map<string, Certificate>;
  #account: v.InferOutput<typeof OWN_STATE>['account'];
  /** Since when each file has been of no use. */
  #spareFiles: ReadonlyMap<string, number> = new Map();

  constructor({ directory, server }: StoreOptions, client: ApiClient, preference: Preference) {
    this.#directory = directory;
    this.#accountPath = accountPath(authorityOf(server));
    this.#client = client;
    mkdirSync(this.#pathOf('store'), { recursive: true });
    const files = new Set(this.#list('store'));
    const copies = Object.entries(readState(this.#pathOf('copies.json'), v.record(v.string(), COPY)) ?? {});
    const earlier = Object.entries(readState(this.#pathOf(EARLIER_COPIES), v.record(v.string(), v.unknown())) ?? {});
    this.#copies = new Map([
      ...earlier.flatMap(([path, items]) => {
        const certificate = parseCertificate(items);
        return certificate === undefined ? [] : [[path, { ...certificate, version: '' }] as const];
      }),
      ...copies.filter(([, { chain }]) => files.has(chain)),
    ]);
    const { unsaved = [], account } = readState(this.#pathOf('unsaved.json'), OWN_STATE) ?? {};
    this.#account = account?.path === this.#accountPath ? account : undefined;
    // Before this controller, Traefik has ordered the certificates.
    const found = [...this.#listIssuerFiles(), this.#pathOf(basename(SHARED_STORAGE))].flatMap((file) => {
      const text = readOrEmpty(file);
      const [, authority] = basename(file).split('-');
      const key = parseAcmeAccount(text, server, authority);
      if (key !== undefined) this.#account ??= { path: this.#accountPath, key, isSaved: false };
      return parseAcmeStorage(text, server, authority) ?? [];
    });
    const worstFirst = [...found.toSorted(byPreference(preference)).toReversed(), ...unsaved];
    this.#unsaved = new Map(worstFirst.map((each) => [pathOf(each), each]));
  }

  get all(): readonly Certificate[] {
    return [...this.#copies.values(), ...this.#unsaved.values()];
  }

  /** Creates one if there is none. */
  requireAccountKey(): string {
    if (this.#account !== undefined) return this.#account.key;
    this.#account = { path: this.#accountPath, key: createKey(), isSaved: false };
    this.saveOwnState();
    return this.#account.key;
  }

  get hasUnsavedAccount(): boolean {
    return this.#account?.isSaved === false;
  }

  add(certificate: Certificate): void {
    this.#unsaved.set(pathOf(certificate), certificate);
  }

  saveOwnState(): void {
    writeState(this.#pathOf('unsaved.json'), { unsaved: [...this.#unsaved.values()], account: this.#account });
  }

  async readVariables(): Promise<void> {
    const listed = (await this.#client.get('/v1/vars', { prefix: 'certificates/' })) ?? [];
    const read = async (path: string): Promise<Readonly<Record<string, string>> | undefined> =>
      (await unlessMissing(this.#client.get('/v1/var/{path}', { path })))?.Items ?? undefined;
    const copies = new Map<string, Copy>();
    let accountKey: string | undefined;
    await mapLimit(listed, AT_ONCE, async ({ Path: path, ModifyIndex, ModifyTime }) => {
      const version = `${ModifyIndex} ${ModifyTime}`;
      const known = this.#copies.get(path);
      if (known?.version === version) return void copies.set(path, known);
      const items = await read(path);
      if (path === this.#accountPath) accountKey = items?.['key'];
      const certificate = parseCertificate(items);
      if (certificate === undefined) return;
      const text = `${certificate.chain}\n${certificate.key}`;
      const file = this.#pathOf('store', `${shortDigest(`${path} ${text}`)}.pem`);
      await replaceFile(file, text, { flush: 'file' });
      const copy = { ...certificate, chain: file, key: file, version };
      // After a failure, the next attempt goes on from here.
      for (const each of [copies, this.#copies]) each.set(path, copy);
    });
    this.#copies = copies;
    if (accountKey !== undefined) this.#account = { path: this.#accountPath, key: accountKey, isSaved: true };
    else if (this.#account?.isSaved === true) this.#account = undefined;
    writeState(this.#pathOf('copies.json'), Object.fromEntries(copies));
  }

  /** Stores what is new. It stays here until it has been read back. */
  async writeVariables(preference: Preference): Promise<void> {
    if (this.#account?.isSaved === false) await storeAccount(this.#client, this.#accountPath, this.#account.key);
    for (const [path, each] of this.#unsaved) {
      const stored = this.#copies.get(path);
      // An authority can shorten its lifetimes, so of its certificates the later one counts.
      const isBetter =
        stored?.authority === each.authority
          ? (each.fromMs - stored.fromMs || each.untilMs - stored.untilMs) > 0
          : stored === undefined || byPreference(preference)(each, stored) < 0;
      if (isBetter && each.untilMs + KEPT_AFTER_END_MS >= preference.nowMs) await storeCertificate(this.#client, each);
      else this.#unsaved.delete(path);
    }
    this.saveOwnState();
  }

  /** Deletes the variables and files that are of no more use. */
  async prune({ presented, hosts, spares }: Usage, nowMs: number): Promise<void> {
    const named = new Set(hosts);
    const room = new Map(spares);
    const issued = [...this.#copies].filter(([path]) => path.startsWith(ISSUED_PREFIX));
    for (const [path, { names, namespace = '', untilMs }] of issued.toSorted(([, a], [, b]) => b.untilMs - a.untilMs)) {
      const isSpare = !names.some((name) => named.has(name));
      const left = room.get(namespace) ?? Number.POSITIVE_INFINITY;
      if (isSpare) room.set(namespace, left - 1);
      if ((isSpare && left <= 0) || untilMs + KEPT_AFTER_END_MS < nowMs)
        await this.#client.delete('/v1/var/{path}', { path });
    }
    const used = new Set([...this.#copies.values(), ...presented].map(({ chain }) => chain));
    const files = [...this.#list('store'), ...this.#listIssuerFiles(), this.#pathOf(EARLIER_COPIES)];
    this.#spareFiles = new Map(
      files.filter((file) => !used.has(file)).map((file) => [file, this.#spareFiles.get(file) ?? nowMs]),
    );
    for (const [file, sinceMs] of this.#spareFiles) if (nowMs - sinceMs >= SPARE_FILE_MS) rmSync(file, { force: true });
  }

  #pathOf(...names: readonly string[]): string {
    return join(this.#directory, ...names);
  }

  #list(directory: string): readonly string[] {
    return readdirSync(this.#pathOf(directory)).map((name) => this.#pathOf(directory, name));
  }

  #listIssuerFiles(): readonly string[] {
    return this.#list('.').filter((file) => basename(file).startsWith('issuer-'));
  }
}
