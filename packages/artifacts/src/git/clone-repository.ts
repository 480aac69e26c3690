import { SystemClock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { mkdirSync, rmSync } from 'node:fs';
import { validateHeaderName, validateHeaderValue } from 'node:http';
import type { ArtifactSource } from '../source/artifact-source.js';
import type { CredentialHosts } from '../source/credential-hosts.js';
import { createRestrictedEnvironment } from './restricted-environment.js';
import { runGit } from './run-git.js';
import { createSshVariables } from './ssh-command.js';

export interface CloneOptions {
  /** An empty directory for the repository. */
  readonly directory: string;
  /** Path of a new directory for keys and configuration, which is removed afterwards. */
  readonly privateDirectory: string;
  readonly hosts: CredentialHosts;
  readonly insecure: boolean;
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** Clones a repository with its submodules, and checks out the branch, tag or commit of the option `ref`. */
export async function cloneRepository({ url, options }: ArtifactSource, clone: CloneOptions): Promise<void> {
  const { ref = '', depth = '0', sshkey } = options;
  if (ref.startsWith('-')) throw new Error(`invalid ref ${JSON.stringify(ref)}`);
  if (!/^\d+$/.test(depth)) throw new Error(`invalid depth ${JSON.stringify(depth)}`);
  const isShallow = Number(depth) > 0;
  mkdirSync(clone.privateDirectory, { mode: 0o700 });
  const ssh = await createSshVariables(sshkey, clone);
  const inherited: NodeJS.ProcessEnv = clone.hosts.isRestricted
    ? await createRestrictedEnvironment(url, clone.hosts, clone.privateDirectory)
    : { ...process.env, GIT_ALLOW_PROTOCOL: undefined };
  const env = {
    ...inherited,
    ...(clone.insecure ? { GIT_SSL_NO_VERIFY: '1' } : {}),
    ...headerSettings(url, clone.headers, Number(inherited['GIT_CONFIG_COUNT'] ?? 0)),
    ...ssh,
    GIT_TERMINAL_PROMPT: '0',
    // Neither the repository nor its submodules may come from the node itself.
    GIT_ALLOW_PROTOCOL: inherited['GIT_ALLOW_PROTOCOL'] ?? 'http:https:ssh:git',
  };
  const reason = (): Error => new Error('the download took longer than git_timeout');
  const deadline = new AbortScope({ clock: new SystemClock(), timeoutMs: clone.timeoutMs, reason });
  const git = (...args: readonly string[]): Promise<string> =>
    runGit(args, { cwd: clone.directory, env, signal: deadline.signal, timeoutMs: Number.POSITIVE_INFINITY });
  const shallow = isShallow ? ['--depth', depth, ...(ref === '' ? [] : ['--branch', ref])] : [];
  try {
    await git('clone', '--quiet', ...shallow, '--', url.href, '.');
    if (ref !== '' && !isShallow) await git('checkout', '--quiet', ref, '--');
    await git('submodule', '--quiet', 'update', '--init', '--recursive', ...(isShallow ? ['--depth', depth] : []));
  } finally {
    deadline.release();
    rmSync(clone.privateDirectory, { recursive: true });
  }
}

/** Variables that make git send the headers to the server of the repository, and not to those of submodules. */
function headerSettings(url: URL, headers: CloneOptions['headers'], first: number): Readonly<Record<string, string>> {
  const lines = Object.entries(headers).map(([name, value]) => {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    return `${name}: ${value}`;
  });
  if (lines.length === 0 || !url.protocol.startsWith('http')) return {};
  const settings: Record<string, string> = { GIT_CONFIG_COUNT: `${first + lines.length}` };
  for (const [index, line] of lines.entries()) {
    settings[`GIT_CONFIG_KEY_${first + index}`] = `http.${url.origin}/.extraHeader`;
    settings[`GIT_CONFIG_VALUE_${first + index}`] = line;
  }
  return settings;
}
