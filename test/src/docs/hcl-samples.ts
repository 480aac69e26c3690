import { parsePolicy } from '@steppe/acl';
import { readSources } from '@steppe/config/internal';
import { canonicalJob, jobProblems, parseJobHcl } from '@steppe/domain';
import { parseBody, parseHcl1, SourceText } from '@steppe/hcl';

/**
 * Checks a sample as a job, a policy or a configuration, or else only its syntax. A first line such as `# server.hcl` makes it a
 * whole file.
 * @returns its problems
 * @throws if it cannot be parsed
 */
export function checkHclSample(text: string): readonly unknown[] {
  if (/^job "/m.test(text)) {
    const job = canonicalJob(parseJobHcl(text), { priority: 50, region: 'global' });
    return jobProblems(job, { maxPriority: 100, hasVault: true });
  }
  // Configuration and policy files are HCL 1, which also allows quoted keys.
  if (parseBody(new SourceText('sample', text)).diagnostics.length > 0) parseHcl1(text);
  const file = /^# (\S+\.hcl)\b/.exec(text)?.[1];
  if (file?.endsWith('.policy.hcl')) parsePolicy(text, { isStrict: true });
  if (file === undefined || /\.(?:policy|volume|pool|namespace|vars)\.hcl$/.test(file)) return [];
  return readSources(['a.hcl'], { isFolder: () => false, listFiles: () => [], readFile: () => text }).warnings;
}
