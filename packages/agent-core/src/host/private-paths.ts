import type { AgentConfig } from '@steppe/config';
import { providerEntries } from '@steppe/config/internal';
import { basename, dirname, resolve } from 'node:path';

/** Another agent on the same machine may have its files there. */
const DEFAULT_DIRECTORIES = [
  '/etc/steppe',
  '/etc/steppe.d',
  '/etc/nomad',
  '/etc/nomad.d',
  '/var/lib/steppe',
  '/var/lib/steppe-worker',
];
/** The entries that `steppe init` and `steppe join` create in the directory of `-dir`. */
const SETUP_ENTRIES = ['server', 'worker'].flatMap((role) => [`${role}.hcl`, `${role}-keys`, `${role}-data`]);
/** Settings that name a file with a key or with credentials, by their path in the configuration. */
const SECRET_FILE = /(?:key|secret|token)_?file$|\.tls\.key$|\.auth\.config$/i;

/** The agent's configuration, keys and data, which tasks must not see even if their modes would allow it. */
export function privatePaths(config: AgentConfig): readonly string[] {
  const { client, dataDir } = config;
  const ofProviders = providerEntries(config).flatMap(({ settings }) => settings['credentials_file'] ?? []);
  const files = [...config.files, ...ofProviders, ...secretFiles(config, '')].map((path) => resolve(path));
  // Hiding the directory also covers backups of a file, and a new file that replaces it while a task runs.
  const ownDirectories = files.map(dirname).filter((path) => /steppe|nomad/i.test(basename(path)));
  const data = [dataDir, client.stateDir, client.hostVolumesDir].filter((path) => path !== '');
  // A data directory stays visible to downloads if Steppe is installed in it.
  const state = dataDir === '' ? [] : ['client', 'server'].map((name) => resolve(dataDir, name));
  const setup = files
    .filter((path) => SETUP_ENTRIES.includes(basename(path)))
    .flatMap((path) => SETUP_ENTRIES.map((name) => resolve(path, '..', name)));
  return [...new Set([...DEFAULT_DIRECTORIES, ...data, ...state, ...setup, ...ownDirectories, ...files])];
}

function secretFiles(value: unknown, path: string): readonly string[] {
  if (typeof value === 'string') return value !== '' && SECRET_FILE.test(path) ? [value] : [];
  if (Array.isArray(value)) return value.flatMap((item) => secretFiles(item, path));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => secretFiles(item, `${path}.${key}`));
}
