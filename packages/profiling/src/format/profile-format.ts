import type { StackProfile } from '../stack/stack-profile.js';
import { encodePprof } from '../stack/pprof-encoder.js';
import { ownTurn } from '../stack/run-in-slices.js';
import { profilingError } from '../errors.js';
import { collapsedStacks } from './collapsed-stacks.js';
import { flameGraphPage } from './flame-graph-page.js';
import { speedscopeFile } from './speedscope-file.js';

/**
 * Available profile formats. `cpuprofile` is a CPU profile of only the main thread, with its samples in chronological
 * order.
 */
export const PROFILE_FORMATS = ['pprof', 'collapsed', 'cpuprofile', 'html', 'speedscope'] as const;
export type ProfileFormat = (typeof PROFILE_FORMATS)[number];

/** Formats that any profile can be converted to. */
export type StackFormat = Exclude<ProfileFormat, 'cpuprofile'>;

/** A formatted profile with its content type and file name. */
export interface FormattedProfile {
  readonly bytes: Uint8Array;
  /** `binary` is `application/octet-stream`, `text` is `text/plain; charset=utf-8`, `html` is a self-contained page. */
  readonly contentKind: 'binary' | 'text' | 'html';
  /** Set for binary results. */
  readonly filename?: string;
  /** Set for `collapsed`, which has no place for the profile's comments, such as that it has few samples. */
  readonly comments?: readonly string[];
}

/** Parses the name of a format. @throws PROFILE_FORMAT_INVALID with the value and the valid names */
export function parseProfileFormat(text: string): ProfileFormat {
  const format = PROFILE_FORMATS.find((each) => each === text);
  if (format !== undefined) return format;
  const message = `invalid format "${text}": it must be one of ${PROFILE_FORMATS.join(', ')}`;
  throw profilingError({ code: 'PROFILE_FORMAT_INVALID', format: text }, message);
}

/** @param name - name of the profile, such as `heap`, used to name the result */
export async function formatProfile(
  profile: StackProfile,
  format: StackFormat,
  name: string,
): Promise<FormattedProfile> {
  const comments = format === 'collapsed' && { comments: profile.comments };
  return { bytes: await encode(profile, format, name), ...describeFormat(format, name), ...comments };
}

/** The content type and file name of a profile in a format. */
export function describeFormat(format: StackFormat, name: string): Omit<FormattedProfile, 'bytes'> {
  if (format === 'collapsed') return { contentKind: 'text' };
  if (format === 'html') return { contentKind: 'html' };
  return { contentKind: 'binary', filename: format === 'pprof' ? name : `${name}.speedscope.json` };
}

async function encode(profile: StackProfile, format: StackFormat, name: string): Promise<Uint8Array> {
  await ownTurn();
  switch (format) {
    case 'pprof':
      return encodePprof(profile);
    case 'collapsed':
      return Buffer.from(collapsedStacks(profile));
    case 'speedscope':
      return Buffer.from(JSON.stringify(speedscopeFile(profile, name)));
    case 'html':
      return Buffer.from(flameGraphPage(profile, name));
  }
}
