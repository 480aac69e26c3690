import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { captureProgram } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import satisfies from 'semver/functions/satisfies.js';
import validRange from 'semver/ranges/valid.js';
import * as v from 'valibot';
import { workstationError } from '../errors.js';
import type { Package } from '../manifest.js';
import type { Report } from '../progress.js';
import { downloadCache, storeInCache, type DownloadOptions } from './download.js';
import { readLockfile, type Locked } from './lockfile.js';

interface FetchOptions extends DownloadOptions {
  readonly report: Report;
}

/** Gets the archive of a dependency, as a manifest names it. @throws APP_DOWNLOAD_FAILED */
export type FetchPackage = (name: string, wanted: string) => Promise<Buffer>;

const NAME = /^(?:@\w[\w.-]*\/)?\w[\w.-]*$/;
const NPM_FAILURE = v.object({ error: v.object({ summary: v.string() }) });
const TIMEOUT_MS = 30 * 60_000;

const integrityOf = (bytes: Buffer, hash = 'sha512'): string =>
  `${hash}-${createHash(hash).update(bytes).digest('base64')}`;

const matches = (bytes: Buffer, integrity: string): boolean =>
  ['sha512', 'sha384', 'sha256', 'sha1'].some((hash) => integrity.includes(integrityOf(bytes, hash)));

/** Uses the registries of a project, and the versions and checksums of its lockfile. */
export function packageFetcher(project: Package, options: FetchOptions): FetchPackage {
  const { environment, report, signal } = options;
  let lockfile: readonly Locked[] | undefined;
  return async (alias, wanted) => {
    const [, name = alias, range = wanted] = /^npm:(@?[^@]+)@(.*)$/.exec(wanted) ?? [];
    lockfile ??= readLockfile(project);
    const locked = lockfile.find((each) => each.name === name && satisfies(each.version, range));
    const { version = validRange(range), integrity = '' } = locked ?? {};
    const label = `${name}@${version ?? range}`;
    // Without a checksum, the name may mean another package in another project.
    const key = createHash('sha256').update(`${label} ${integrity || project.directory}`);
    const path = join(downloadCache('packages', environment), `${key.digest('hex')}.tgz`);
    const [cached, sum] = await Promise.all([readFile(path), readFile(`${path}.sum`, 'utf8')]).catch(() => []);
    if (cached !== undefined && matches(cached, integrity || (sum ?? ''))) return cached;
    report({ type: 'download', label, state: 'receiving', share: 0 });
    try {
      // npm would run the scripts of a directory or a repository.
      if (![name, alias].every((each) => NAME.test(each)) || version === null)
        throw new Error('it is not a version in a registry');
      const bytes = await runNpmPack(label, project, options);
      if (integrity !== '' && !matches(bytes, integrity))
        throw new Error('its checksum is not the one in the lockfile');
      await storeInCache(path, bytes)
        .then(() => storeInCache(`${path}.sum`, integrityOf(bytes)))
        // The next command downloads it again.
        .catch(() => undefined);
      report({ type: 'download', label, state: 'received', share: 1 });
      return bytes;
    } catch (cause) {
      report({ type: 'download', label, state: 'failed', share: 0 });
      signal?.throwIfAborted();
      throw workstationError('APP_DOWNLOAD_FAILED', `cannot get ${label}: ${errorMessage(cause)}`, { cause });
    }
  };
}

/** npm compares the archive with the registry's checksum. It runs outside of the project, whose manifest may forbid npm. */
async function runNpmPack(spec: string, project: Package, { environment, signal }: FetchOptions): Promise<Buffer> {
  // Few commands need its parsers.
  const { readRegistrySettings } = await import('./registry-settings.js');
  const settings = readRegistrySettings(project, environment);
  const cwd = mkdtempSync(join(tmpdir(), 'steppe-package-'));
  try {
    writeFileSync(join(cwd, 'package.json'), '{}');
    // The values are in the environment, so that an interruption leaves no token on the disk.
    const lines = settings.map(([key, value], at) =>
      /^(?:true|false)$/.test(value) ? `${key}=${value}` : `${key}=\${STEPPE_NPM_${at}}`,
    );
    writeFileSync(
      join(cwd, '.npmrc'),
      ['fetch-retry-mintimeout=500', 'fetch-retry-maxtimeout=2000', ...lines].join('\n'),
    );
    const env = {
      ...Object.fromEntries(Object.entries(environment).filter(([name]) => !/^npm_config_workspace/i.test(name))),
      ...Object.fromEntries(settings.map(([, value], at) => [`STEPPE_NPM_${at}`, value])),
      // The shell of Windows would read the signs of a range.
      STEPPE_NPM_SPEC: `"${spec}"`,
    };
    const flags = ['--json', '--ignore-scripts', '--no-update-notifier', '--no-dry-run', '--pack-destination=.'];
    const [program = '', ...args] =
      process.platform === 'win32'
        ? ['cmd.exe', '/d', '/c', 'npm', 'pack', '%STEPPE_NPM_SPEC%']
        : ['npm', 'pack', spec];
    const limits = { signal, timeoutMs: TIMEOUT_MS, maxOutputBytes: 2 ** 26 };
    const { failure, stdout, stderr } = await captureProgram(program, [...args, ...flags], {
      cwd,
      env,
      ...limits,
    }).catch((cause: unknown) => {
      throw new Error(`the download needs npm, but ${errorMessage(cause)}`, { cause });
    });
    const file = readdirSync(cwd).find((name) => name.endsWith('.tgz'));
    if (failure === undefined && file !== undefined) return readFileSync(join(cwd, file));
    throw new Error(tryDecodeJson(NPM_FAILURE, stdout.toString())?.error.summary ?? (stderr.slice(0, 500) || failure));
  } finally {
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 });
  }
}
