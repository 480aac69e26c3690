// @needs real-time
import { afterAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { readSteps } from '../docs/page-steps.js';
import { whyNoHosts } from '../docs/test-hosts.js';
import { DEPLOY, InitCluster } from './init-cluster.js';

const cluster = new InitCluster();
const reason = whyNoHosts() ?? (existsSync('/usr/lib/postgresql/15') ? undefined : 'pg_ctlcluster is not installed');
afterAll(() => cluster.hosts.remove());

const stepsOf = (title: string) => readSteps('docs/jobs/postgresql.md').filter(({ heading }) => heading === title);
const sql = (text: string): Promise<string> =>
  cluster.steppe(`app run -i=false -name=shop 'psql $DATABASE_URL -Atc "${text}"'`);

skipUnless(test, reason === undefined, reason ?? '')(
  'the page on PostgreSQL gives an app a database, and restores it on a new volume',
  async () => {
    const { reader } = cluster;
    await cluster.start();
    await cluster.joinClient('client-1');
    await reader.follow([...stepsOf('Run it'), ...stepsOf('Connect an app')]);
    const project = writeFiles(createTempDirectory(), {
      'package.json': '{ "name": "shop" }',
      'server.js': `require('http').createServer((_, response) => response.end()).listen(process.env.PORT);`,
    });
    await reader.on('workstation', `(cd ${project}; ${DEPLOY} -healthy-deadline=3m)`);
    await sql('create table orders as select generate_series(1, 100000) id');
    await reader.follow(stepsOf('Back up'));

    await cluster.steppe('job stop -purge postgres');
    const [id] = /\b[\da-f]{8}\b/.exec(await cluster.steppe('volume status -type=host')) ?? [];
    await eventually(() => cluster.steppe(`volume delete -type=host -force ${id}`));
    await reader.follow(
      stepsOf('Run it')
        .slice(-1)
        .map((step) => ({ ...step, commands: step.commands.slice(-3) })),
    );
    await reader.follow(stepsOf('Restore'));
    expect(await sql('select count(*) from orders')).toContain('100000');

    const [settings, load] = stepsOf('Scheduled backups').map(({ commands }) => commands[0]?.line);
    const inProject = (line: string) => reader.on('workstation', `(cd ${project}; ${line})`);
    await inProject(
      `${settings}\n${DEPLOY} -healthy-deadline=3m && steppe app volume save dumps /run/shared/dumps.tgz`,
    );
    await sql('delete from orders');
    await inProject(`steppe app stop && steppe app volume restore dumps /run/shared/dumps.tgz && ${load} < /dev/null`);
    expect(await sql('select count(*) from orders')).toContain('100000');
  },
  900_000,
);
