import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { createKey } from '@steppe/certificates';
import { mapLimit, replaceFile } from '@steppe/runtime/internal';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { ISSUED_PREFIX, shortDigest } from '../certificate-paths.js';
import { parseAcmeAccount, parseAcmeStorage } from '../job/acme-storage.js';
import { byPreference, type Preference } from '../job/certificate-choice.js';
import {
  accountPath,
  authorityOf,
  parseCertificate,
  pathOf,
  storeAccount,
  storeCertificate,
  STORED_CERTIFICATE,
  type Certificate,
} from '../job/certificates.js';
import { SHARED_STORAGE } from '../job/layout.js';
import { readOrEmpty, readState, writeState } from './state-file.js';

const CERTIFICATE = v.object({
  ...STORED_CERTIFICATE.entries,
  names: v.pipe(v.array(v.string()), v.readonly()),
  fromMs: v.number(),
  untilMs: v.number(),
});
/**
 * The local copy of a variable. `chain` and `key` hold the path of a file that Traefik reads, so that neither the
 * memory nor each new configuration carries the PEM text.
 */
const COPY = v.object({ ...CERTIFICATE.entries, version: v.string() });
const OWN_STATE = v.object({
  /** The certificates that are not stored as variables yet. */
  unsaved: v.array(CERTIFICATE),
  account: v.optional(v.object({ path: v.string(), key: v.string(), isSaved: v.boolean() })),
});
/** The file in which the controller of 0.5.0 kept its copies of the variables. */
const EARLIER_COPIES = 'variables.json';
/** How long an expired certificate is kept, so that a clock that is ahead deletes no valid one. */
const KEPT_AFTER_END_MS = 90 * 86_400_000;
/**
 * How long an unused file is kept, so that the proxy can read its new configuration and an upgrade can be rolled back.
 */
export const UNUSED_FILE_MS = 600_000;
const CONCURRENCY = 8;

type Copy = v.InferOutput<typeof COPY>;

interface StoreOptions {
  readonly directory: string;
  /** The URL of the ACME directory. */
  readonly server: string;
}

/** Which certificates the proxy has been given, and for which hosts. */
export interface CertificateUsage {
  readonly presented: readonly Certificate[];
  readonly hosts: readonly string[];
  /**
   * How many certificates for hosts that are gone each namespace may keep. A namespace that is not listed keeps all.
   */
  readonly maxUnused: ReadonlyMap<string, number>;
}

/**
 * Keeps the certificates and the ACME account in the region's variables. It also has copies on its disk, so the ingress
 * can start and renew certificates while the servers are unreachable.
 */
export class CertificateStore {
  readonly #directory: string;
  readonly #accountPath: string;
  readonly #client: ApiClient;
  /** The copies of the variables, by their paths. */
  #copies: Map<string, Copy>;
  /** The certificates that are not variables yet, by the paths that they will have. */
  readonly #unsaved: Map<string, Certificate>;
  #account: v.InferOutput<typeof OWN_STATE>['account'];
  /** The time since which each file has been unused. */
  #unusedFiles: ReadonlyMap<string, number> = new Map();

  constructor({ directory, server }: StoreOptions, client: ApiClient, preference: Preference) {
    this.#directory = directory;
    this.#accountPath = accountPath(authorityOf(server));
    this.#client = client;
    mkdirSync(this.#pathOf('store'), { recursive: true });
    this.#copies = this.#readCopies();
    const { unsaved = [], account } = readState(this.#pathOf('unsaved.json'), OWN_STATE) ?? {};
    this.#account = account?.path === this.#accountPath ? account : undefined;
    const found = this.#adoptTraefikFiles(server);
    const worstFirst = [...found.toSorted(byPreference(preference)).toReversed(), ...unsaved];
    this.#unsaved = new Map(worstFirst.map((each) => [pathOf(each), each]));
  }

  get all(): readonly Certificate[] {
    return [...this.#copies.values(), ...this.#unsaved.values()];
  }

  /** Returns the key of the ACME account, and creates it if there is none. */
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

  /** Writes to the disk what the servers do not have yet. */
  saveOwnState(): void {
    writeState(this.#pathOf('unsaved.json'), { unsaved: [...this.#unsaved.values()], account: this.#account });
  }

  /** Brings the local copies and the account up to date with the servers. */
  async readVariables(): Promise<void> {
    const listed = (await this.#client.get('/v1/vars', { prefix: 'certificates/' })) ?? [];
    const read = async (path: string): Promise<Readonly<Record<string, string>> | undefined> =>
      (await unlessMissing(this.#client.get('/v1/var/{path}', { path })))?.Items ?? undefined;
    const copies = new Map<string, Copy>();
    let accountKey: string | undefined;
    await mapLimit(listed, CONCURRENCY, async ({ Path: path, ModifyIndex, ModifyTime }) => {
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
      // The current copies get it too, so that the next attempt need not read it again if this one fails.
      for (const each of [copies, this.#copies]) each.set(path, copy);
    });
    this.#copies = copies;
    if (accountKey !== undefined) this.#account = { path: this.#accountPath, key: accountKey, isSaved: true };
    else if (this.#account?.isSaved === true) this.#account = undefined;
    writeState(this.#pathOf('copies.json'), Object.fromEntries(copies));
  }

  /**
   * Stores the new account and certificates as variables. Each stays among the unsaved ones until it has been read
   * back.
   */
  async writeVariables(preference: Preference): Promise<void> {
    if (this.#account?.isSaved === false) await storeAccount(this.#client, this.#accountPath, this.#account.key);
    for (const [path, each] of this.#unsaved) {
      const isBetter = isBetterThan(each, this.#copies.get(path), preference);
      if (isBetter && each.untilMs + KEPT_AFTER_END_MS >= preference.nowMs) await storeCertificate(this.#client, each);
      else this.#unsaved.delete(path);
    }
    this.saveOwnState();
  }

  /**
   * Deletes the issued certificates that expired long ago, the oldest unused ones beyond their namespace's limit, and
   * the files that have been unused for long enough.
   */
  async prune({ presented, hosts, maxUnused }: CertificateUsage, nowMs: number): Promise<void> {
    const named = new Set(hosts);
    const room = new Map(maxUnused);
    const issued = [...this.#copies].filter(([path]) => path.startsWith(ISSUED_PREFIX));
    for (const [path, { names, namespace = '', untilMs }] of issued.toSorted(([, a], [, b]) => b.untilMs - a.untilMs)) {
      const isUnused = !names.some((name) => named.has(name));
      const left = room.get(namespace) ?? Number.POSITIVE_INFINITY;
      if (isUnused) room.set(namespace, left - 1);
      if ((isUnused && left <= 0) || untilMs + KEPT_AFTER_END_MS < nowMs)
        await this.#client.delete('/v1/var/{path}', { path });
    }
    const used = new Set([...this.#copies.values(), ...presented].map(({ chain }) => chain));
    const files = [...this.#list('store'), ...this.#listIssuerFiles(), this.#pathOf(EARLIER_COPIES)];
    this.#unusedFiles = new Map(
      files.filter((file) => !used.has(file)).map((file) => [file, this.#unusedFiles.get(file) ?? nowMs]),
    );
    for (const [file, sinceMs] of this.#unusedFiles)
      if (nowMs - sinceMs >= UNUSED_FILE_MS) rmSync(file, { force: true });
  }

  /** A copy whose file is missing is left out, so that it is read from the servers again. */
  #readCopies(): Map<string, Copy> {
    const files = new Set(this.#list('store'));
    const copies = Object.entries(readState(this.#pathOf('copies.json'), v.record(v.string(), COPY)) ?? {});
    const earlier = Object.entries(readState(this.#pathOf(EARLIER_COPIES), v.record(v.string(), v.unknown())) ?? {});
    return new Map([
      ...earlier.flatMap(([path, items]) => {
        const certificate = parseCertificate(items);
        return certificate === undefined ? [] : [[path, { ...certificate, version: '' }] as const];
      }),
      ...copies.filter(([, { chain }]) => files.has(chain)),
    ]);
  }

  /** In earlier releases, Traefik ordered the certificates. This takes its account if there is no other, and returns its certificates. */
  #adoptTraefikFiles(server: string): readonly Certificate[] {
    return [...this.#listIssuerFiles(), this.#pathOf(basename(SHARED_STORAGE))].flatMap((file) => {
      const text = readOrEmpty(file);
      const [, authority] = basename(file).split('-');
      const key = parseAcmeAccount(text, server, authority);
      if (key !== undefined) this.#account ??= { path: this.#accountPath, key, isSaved: false };
      return parseAcmeStorage(text, server, authority) ?? [];
    });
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

function isBetterThan(candidate: Certificate, stored: Certificate | undefined, preference: Preference): boolean {
  if (stored === undefined) return true;
  if (stored.authority !== candidate.authority) return byPreference(preference)(candidate, stored) < 0;
  // An authority can shorten its lifetimes, so the certificate that it issued later wins even if it expires sooner.
  return (candidate.fromMs - stored.fromMs || candidate.untilMs - stored.untilMs) > 0;
}
