import { describe, expect, test } from '@jest/globals';
import { parsePolicy } from '@steppe/acl';
import { readSources } from '@steppe/config';
import { canonicalJob, jobProblems, parseJobHcl } from '@steppe/domain';
import { parseBody, parseHcl1, SourceText } from '@steppe/hcl';
import { DOCUMENTS } from './documents.js';

const samplesIn = (wanted: string) =>
  DOCUMENTS.flatMap(({ path, samples }) =>
    samples
      .filter(({ language }) => language === wanted)
      .map(({ text }) => ({ text, name: `${path}: ${text.split('\n', 1)[0]}` })),
  );

/** A first line such as `# server.hcl` makes a sample a whole file. */
const fileOf = (text: string) => /^# (\S+\.hcl)\b/.exec(text)?.[1];
const isJob = (text: string) => /^job "/m.test(text);

describe('samples in HCL', () => {
  const samples = samplesIn('hcl');
  const files = samples.filter(({ text }) => fileOf(text) !== undefined && !isJob(text));

  test.each(samples)('parse: $name', ({ text }) => {
    // Configuration and policy files are HCL 1, which also allows quoted keys.
    const isHcl2 = parseBody(new SourceText('sample', text)).diagnostics.length === 0;
    expect(() => isHcl2 || parseHcl1(text)).not.toThrow();
  });

  test.each(samples.filter(({ text }) => isJob(text)))('are valid jobs: $name', ({ text }) => {
    const job = canonicalJob(parseJobHcl(text), { priority: 50, region: 'global' });
    expect(jobProblems(job, { maxPriority: 100, hasVault: true })).toEqual([]);
  });

  test.each(files.filter(({ text }) => fileOf(text)?.endsWith('.policy.hcl')))('are policies: $name', ({ text }) => {
    expect(() => parsePolicy(text, { isStrict: true })).not.toThrow();
  });

  test.each(files.filter(({ text }) => !/\.(?:policy|volume|pool|namespace|vars)\.hcl$/.test(fileOf(text) ?? '')))(
    'are agent configurations: $name',
    ({ text }) => {
      const { warnings } = readSources(['a.hcl'], { isFolder: () => false, listFiles: () => [], readFile: () => text });
      expect(warnings).toEqual([]);
    },
  );
});

test.each(samplesIn('json'))('samples in JSON parse: $name', ({ text }) => {
  expect(() => JSON.parse(text) as unknown).not.toThrow();
});
