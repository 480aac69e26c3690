import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { errorMessage } from '@steppe/domain';
import type { ArtifactSource } from '../source/artifact-source.js';

export interface CloneOptions {
  /** An empty directory for the repository. */
  readonly folder: string;
  /** Path of a new file for the private key of the job. */
  readonly keyFile: string;
  readonly insecure: boolean;
  readonly timeoutMs: number;
}

/** Clones a repository with its submodules, and checks out the branch, tag or commit of the option `ref`. */
export async function cloneRepository({ url, options }: ArtifactSource, clone: CloneOptions): Promise<void> {
  const { ref = '', depth = '0', sshkey } = options;
  if (ref.startsWith('-')) throw new Error(`invalid ref ${JSON.stringify(ref)}`);
  if (!/^\d+$/.test(depth)) throw new Error(`invalid depth ${JSON.stringify(depth)}`);
  const isShallow = Number(depth) > 0;
  const deadline = AbortSignal.timeout(clone.timeoutMs);
  const env = {
    ...process.env,
    ...(clone.insecure ? { GIT_SSL_NO_VERIFY: '1' } : {}),
    ...(sshkey === undefined ? {} : { GIT_SSH_COMMAND: sshCommand(sshkey, clone.keyFile) }),
    GIT_TERMINAL_PROMPT: '0',
    // Neither the repository nor its submodules may come from the node itself.
    GIT_ALLOW_PROTOCOL: 'http:https:ssh:git',
  };
  const git = async (...args: readonly string[]): Promise<void> => {
    try {
      await promisify(execFile)('git', args, { cwd: clone.folder, env, signal: deadline });
    } catch (error) {
      throw deadline.aborted ? new Error('the download took longer than git_timeout') : gitError(error);
    }
  };
  const shallow = isShallow ? ['--depth', depth, ...(ref === '' ? [] : ['--branch', ref])] : [];
  await git('clone', '--quiet', ...shallow, '--', url.href, '.');
  if (ref !== '' && !isShallow) await git('checkout', '--quiet', ref, '--');
  await git('submodule', '--quiet', 'update', '--init', '--recursive', ...(isShallow ? ['--depth', depth] : []));
}

function sshCommand(key: string, file: string): string {
  writeFileSync(file, Buffer.from(key, 'base64'), { mode: 0o600, flag: 'wx' });
  return `ssh -o BatchMode=yes -i '${file.replaceAll("'", String.raw`'\''`)}'`;
}

function gitError(error: unknown): Error {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return new Error('this node has no program git');
  const { stderr } = error as { readonly stderr?: string };
  return new Error(`git: ${stderr?.trim().slice(-1_000) || errorMessage(error)}`);
}
