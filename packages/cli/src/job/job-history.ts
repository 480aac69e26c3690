import type { Job } from '@steppe/api';
import { diffJobs, JOB_WIRE } from '@steppe/domain';
import { encodeJson, errorMessage, goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatKeyValues } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { formatJobDiff } from './job-diff.js';
import { requireJobId, findJob } from './job-lookup.js';
import { jobVersions } from './job-versions.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  p: { kind: 'bool', usage: 'show the changes of each version from the previous one' },
  'diff-version': { kind: 'int', usage: 'with -p: compare each version with this one instead' },
  'diff-tag': { kind: 'string', usage: 'with -p: compare each version with the one that has this tag' },
  full: { kind: 'bool', usage: 'print each version in full' },
  version: { kind: 'int', usage: 'show only this version' },
} as const satisfies FlagTable;

export const jobHistory = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Lists the stored versions of a job, newest first.',
  run: async ({ flags, args, io }) => {
    if (flags.p !== true && (flags['diff-version'] ?? flags['diff-tag']) !== undefined) {
      throw new UsageError('-diff-tag and -diff-version can only be used with -p');
    }
    const client = createCommandClient({ flags, io });
    const versions = await jobVersions(client, await findJob(client, requireJobId(args)));
    const chosen = versions.filter(({ Version }) => flags.version === undefined || Version === flags.version);
    if (chosen.length === 0) throw new Error(`Job version ${flags.version} not found`);
    const other = formatted(flags, chosen);
    if (other !== undefined) {
      io.writeOut(other);
      return 0;
    }
    const reference = referenceOf(versions, flags);
    const texts = chosen.map((job) => {
      const before = reference ?? versions[versions.indexOf(job) + 1];
      const changes = flags.p === true && before !== undefined ? difference(before, job) : undefined;
      const full = flags.full === true ? `\n${encodeJson({ Job: job }, { pretty: true }).trimEnd()}` : '';
      return `${versionText(job, changes)}${full}`;
    });
    io.writeOut(`${texts.join('\n\n')}\n`);
    return 0;
  },
});

/** The version to compare all others with; `undefined` to compare each version with the previous one. */
function referenceOf(
  versions: readonly Job[],
  { 'diff-version': version, 'diff-tag': tag }: FlagValues<typeof FLAGS>,
): Job | undefined {
  if (version === undefined && tag === undefined) return undefined;
  if (version !== undefined && tag !== undefined) {
    throw new UsageError('-diff-tag and -diff-version are mutually exclusive');
  }
  const reference = versions.find(({ Version, VersionTag }) =>
    version === undefined ? VersionTag?.Name === tag : Version === version,
  );
  if (reference !== undefined) return reference;
  throw new Error(version === undefined ? `tag ${goQuote(tag ?? '')} not found` : `version ${version} not found`);
}

function versionText({ Version, Stable, SubmitTime, VersionTag }: Job, changes: string | undefined): string {
  const { Name: tag = '', Description: description = '' } = VersionTag ?? {};
  const summary = formatKeyValues([
    ['Version', `${Version}`],
    ['Stable', `${Stable}`],
    ['Submit Date', formatTime(SubmitTime)],
    ...(tag === '' ? [] : ([['Tag Name', tag]] as const)),
    ...(description === '' ? [] : ([['Tag Description', description]] as const)),
    ...(changes === undefined ? [] : ([['Diff', '']] as const)),
  ]);
  return changes === undefined ? summary : `${summary} \n${changes}`;
}

/** The diff of two versions, if any. It is computed locally, so a version with unknown fields yields an error message. */
function difference(before: Job, after: Job): string | undefined {
  try {
    const diff = diffJobs(JOB_WIRE.decode(before, 'Job'), JOB_WIRE.decode(after, 'Job'));
    return diff.Type === 'None' ? undefined : formatJobDiff(diff);
  } catch (error) {
    return errorMessage(error);
  }
}
