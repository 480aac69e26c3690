import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, listProcesses, Program, skipUnless, writeFiles } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from './workspace-dirs.js';

interface Result {
  readonly name: string;
  readonly status: string;
  readonly firstFailure?: string;
  readonly cpuSeconds: number;
}

const harness = (name: string) => join(root, 'tooling/jest', name);

/** Runs Jest with the harness on files with these bodies, as `npm test` does. */
async function runJest(bodies: Readonly<Record<string, string>>) {
  const sources = Object.entries(bodies).map(([name, body]) => [
    name,
    `const fs = require('node:fs'), { execSync } = require('node:child_process');\ntest('x', () => {\n${body}\n});`,
  ]);
  const project = writeFiles(createTempDirectory(), Object.fromEntries(sources));
  const config = {
    rootDir: project,
    runner: harness('runner.mjs'),
    testRunner: harness('timed-circus.mjs'),
    reporters: [[harness('results-reporter.mjs'), { file: join(project, 'results') }]],
    testRegex: '\\.ts$',
    transform: {},
    maxWorkers: 1,
  };
  const jest = new Program(join(root, 'node_modules/jest/bin/jest.js'), [`--config=${JSON.stringify(config)}`], {
    cwd: project,
    environment: { STEPPE_ON_FAILURE: 'stop' },
  });
  const code = await jest.exit;
  const { testResults } = JSON.parse(readFileSync(join(project, 'results'), 'utf8')) as { testResults: Result[] };
  const results = Object.fromEntries(testResults.map((result) => [basename(result.name), result]));
  return { code, project, results, stderr: jest.stderr };
}

test('no file starts after a failed integration test', async () => {
  const body = 'expect(1).toBe(2);';
  const { code, results } = await runJest({ 'a.integration.test.ts': body, 'b.integration.test.ts': body });
  expect(code).toBe(1);
  expect(Object.values(results)).toMatchObject([{ status: 'failed' }]);
});

describe('system files', () => {
  const NAMESPACES = ['net', 'mnt', 'pid', 'cgroup'];
  const NOTE = `fs.writeFileSync(__filename + '.json', JSON.stringify(
    ${JSON.stringify(NAMESPACES)}.map((name) => fs.existsSync('/proc') && fs.readlinkSync('/proc/self/ns/' + name))));`;
  const LITTER = `execSync(\`set -e; setsid sleep 602 >/dev/null 2>&1 &
    mkdir /run/litter; ip link add litter type bridge
    for parent in /sys/fs/cgroup/memory /sys/fs/cgroup; do mkdir $parent/litter && break; done\`);`;
  const BURN = `execSync(process.execPath + ' -e "while (process.cpuUsage().user < 2e6);"');`;
  const canIsolate =
    process.getuid?.() === 0 && spawnSync('unshare', ['--net', '--mount', '--pid', '--fork', 'true']).status === 0;
  const isolated = skipUnless(test, canIsolate, 'needs root and namespaces');
  const listCgroups = () =>
    ['/sys/fs/cgroup', '/sys/fs/cgroup/memory'].filter(existsSync).flatMap((path) => readdirSync(path));
  let run: Awaited<ReturnType<typeof runJest>>;
  let cgroups: readonly string[];

  beforeAll(async () => {
    cgroups = listCgroups();
    run = await runJest({
      'litter.system.test.ts': canIsolate ? NOTE + LITTER + BURN : '',
      'flaky.system.test.ts': `// @needs registry
        if (fs.existsSync(__filename + '.json')) return;
        ${NOTE}
        throw new Error('a lost race');`,
    });
  });

  test('pass at their second run, and keep the output of the first', () => {
    expect(run.code).toBe(0);
    expect(run.results['flaky.system.test.ts']).toMatchObject({
      status: 'passed',
      firstFailure: expect.stringContaining('a lost race'),
    });
    expect(run.results['litter.system.test.ts']).not.toHaveProperty('firstFailure');
  });

  test('show a failure at once, without a reporter', () => {
    expect(run.stderr).toMatch(/^FAILED flaky\.system\.test\.ts\n[^]*a lost race/m);
  });

  isolated('have namespaces of their own, except for the network of one that needs the registry', () => {
    const sharedBy = (file: string) => {
      const theirs = JSON.parse(readFileSync(join(run.project, `${file}.json`), 'utf8')) as string[];
      return NAMESPACES.filter((name) => theirs.includes(readlinkSync(`/proc/self/ns/${name}`)));
    };
    expect(sharedBy('litter.system.test.ts')).toEqual([]);
    expect(sharedBy('flaky.system.test.ts')).toEqual(['net']);
  });

  isolated('leave no process, interface, runtime file or cgroup behind', () => {
    expect(listProcesses().filter(({ args }) => args.join(' ') === 'sleep 602')).toEqual([]);
    expect(['/run/litter', '/sys/class/net/litter'].filter(existsSync)).toEqual([]);
    expect(listCgroups()).toEqual(cgroups);
  });

  isolated('are charged with the CPU time of their programs', () => {
    expect(run.results['litter.system.test.ts']?.cpuSeconds).toBeGreaterThan(2);
  });
});
