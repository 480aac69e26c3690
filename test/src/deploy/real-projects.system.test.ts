// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless, writeFiles } from '@steppe/testing';
import { dirname, join } from 'node:path';
import { InitCluster } from './init-cluster.js';
import {
  ADVISED_PROJECTS,
  createProject,
  FRAMEWORK_PROJECTS,
  OTHER_PROJECTS,
  runWithRegistry,
  type RealProject,
} from './real-projects.js';

const { STEPPE_TEST_PROJECTS: parent = '', STEPPE_TEST_NODE: node = process.execPath } = process.env;
const cluster = new InitCluster();
const QUIET =
  'DO_NOT_TRACK=1 NG_CLI_ANALYTICS=false NEXT_TELEMETRY_DISABLED=1 ASTRO_TELEMETRY_DISABLED=1 npm_config_update_notifier=false';
// pnpm is that of this repository.
const PATH = `PATH="${dirname(node)}:\${PATH#*:}"`;

const inProject = ({ name, directory = '.' }: RealProject, line: string): Promise<string> =>
  cluster.reader.on('workstation', `(cd ${join(parent, name, directory)}; export ${QUIET} ${PATH}; ${line}) 2>&1`);
const get = (url: string): Promise<string> =>
  cluster.reader.on('workstation', `env curl -sS -w ' %{http_code}' '${url}'`);

async function deploy(project: RealProject, flags = ''): Promise<string> {
  const output = await inProject(project, `steppe deploy -name=${project.name} -healthy-deadline=3m ${flags}`);
  return /running at:\n {2}(http:\S+)\n$/.exec(output)?.[1] ?? output;
}

/** Deploys a project, and compares its answers with those under its own start command. @returns its address */
async function deployAndCompare(project: RealProject): Promise<string> {
  const { values, paths = ['/'], start = 'npm start' } = project;
  const url = await deploy(project, values === undefined ? '' : `-env-file=- <<< '${values}'`);
  await inProject(
    project,
    `export PORT=9000 NODE_ENV=production ${values ?? ''}; setsid sh -c '${start}' > /run/start.log 2>&1 & echo $! > /run/start.pid`,
  );
  try {
    await eventually(() => get('http://localhost:9000'));
    for (const path of paths) {
      const expected = await get(`http://localhost:9000${path}`);
      expect(expected).toMatch(/ 200$/);
      expect(await get(`${url}${path}`)).toBe(expected);
    }
  } finally {
    await inProject(project, 'kill -9 -- -$(cat /run/start.pid)');
  }
  return url;
}

const destroy = (project: RealProject): Promise<string> =>
  inProject(project, `steppe app destroy -yes -volumes -name=${project.name}`);
const profile = ({ name }: RealProject): Promise<string> => cluster.steppe(`profile cpu -job ${name} -seconds=1`);
const rows = <T extends RealProject>(projects: readonly T[]) => projects.map((each) => [each.name, each] as const);

skipUnless(
  describe,
  parent !== '',
  'STEPPE_TEST_PROJECTS is not set',
)('on a cluster from init', () => {
  beforeAll(async () => {
    await cluster.start({ node });
    await cluster.joinClient('client-1');
  });
  afterAll(() => cluster.hosts.remove());

  test.each(rows(FRAMEWORK_PROJECTS))(
    '%s answers as under its start command, is updated, profiled and reverted',
    async (name, project) => {
      const directory = createProject(project, parent, node);
      const { asset, files, paths: [path = '/'] = [] } = project;
      const first = await deployAndCompare(project);
      const before = await get(`${first}${path}`);
      const assets = asset === undefined ? [] : ((await get(first)).match(asset) ?? ['the page has no asset']);
      const contents = await Promise.all(assets.map((each) => get(`${first}${each}`)));

      writeFiles(
        directory,
        Object.fromEntries(
          Object.entries(files).map(([file, text]) => [file, text.replaceAll('release-one', 'release-two')]),
        ),
      );
      let second = '';
      const update = async (): Promise<void> => {
        second = await deploy(project);
        expect(await profile(project)).toMatch(project.profile ?? /Profile written/);
      };
      expect(await cluster.underLoad(`${name}${path}`, update, { isOnlyStatus: true })).toEqual(['ok']);
      expect(await get(`${second}${path}`)).not.toBe(before);
      expect(await Promise.all(assets.map((each) => get(`${second}${each}`)))).toEqual(contents);
      for (const content of contents) expect(content).toMatch(/ 200$/);

      const third = /running at:\n {2}(\S+)/.exec(await inProject(project, `steppe app revert -name=${name}`))?.[1];
      expect(await get(`${third}${path}`)).toBe(before);
      await destroy(project);
    },
  );

  test.each(rows(OTHER_PROJECTS))('%s answers as under its start command', async (_name, project) => {
    createProject(project, parent, node);
    await deployAndCompare(project);
    if (project.profile !== undefined) expect(await profile(project)).toMatch(project.profile);
    await destroy(project);
  });

  test.each(rows(ADVISED_PROJECTS))('%s gets advice that works', async (name, project) => {
    runWithRegistry(`rm -f ${name}.installed`, parent, node);
    const directory = createProject(project, parent, node);
    await expect(deploy(project)).rejects.toThrow(project.advice);
    runWithRegistry(project.remedy, directory, node);
    expect(await get(await deploy(project))).toMatch(/ 200$/);
    await destroy(project);
  });
});
