import { shellWord } from '@steppe/command-line';
import type { FlagValues } from '@steppe/values';
import type { CLIENT_FLAGS } from '../shared/command.js';
import type { JOB_FILE_FLAGS } from './job-input.js';

interface Submission {
  /** Path of the job file; `-` for standard input. */
  readonly path: string;
  readonly checkIndex: number;
  /** Flags with which the job was read and sent. */
  readonly flags: FlagValues<typeof CLIENT_FLAGS & typeof JOB_FILE_FLAGS>;
}

/** The command that registers a planned job, safe to paste into a shell. */
export function submitCommand({ path, checkIndex, flags }: Submission): string {
  const values: readonly (readonly [name: string, value: string | undefined])[] = [
    ...(flags.var ?? []).map((variable) => ['var', variable] as const),
    ...(flags['var-file'] ?? []).map((file) => ['var-file', file] as const),
    ['region', flags.region],
    ['namespace', flags.namespace],
    ['vault-namespace', flags['vault-namespace']],
  ];
  const words = [
    ...values.flatMap(([name, value]) => (value === undefined ? [] : [`-${name}=${value}`])),
    ...(flags['hcl2-strict'] === false ? ['-hcl2-strict=false'] : []),
    ...(flags.json === true ? ['-json'] : []),
    // Prevents a file name with a leading dash from being parsed as a flag.
    path.startsWith('-') && path !== '-' ? `./${path}` : path,
  ];
  return `steppe job run -check-index ${checkIndex} ${words.map(shellWord).join(' ')}`;
}
