import { INIT_FLAGS } from '@steppe/setup/internal';
import { parseGoFlags, type FlagTable } from '@steppe/values';
import { jobInit } from '../job/job-init.js';
import { jobStart } from '../job/job-start.js';

function parse(words: readonly string[], flags: FlagTable): { readonly args: readonly string[] } | undefined {
  try {
    return parseGoFlags(words, flags);
  } catch {
    // The command that runs reports the mistake.
    return undefined;
  }
}

/** In Nomad, `init` is short for `job init`. Command lines that only make sense for that command still run it. */
export const meansJobInit = (words: readonly string[]): boolean =>
  parse(words, jobInit.flags) !== undefined && parse(words, INIT_FLAGS)?.args.length !== 0;

/** With a job, `start` is short for `job start`. */
export const meansJobStart = (words: readonly string[]): boolean =>
  (parse(words, jobStart.flags)?.args.length ?? 0) > 0;
