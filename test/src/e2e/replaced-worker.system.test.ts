import { afterAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { bundlePath } from '../kit/programs.js';

const cluster = new Cluster();
afterAll(() => cluster.stop());

/** In another release, each chunk has another hash in its name. */
function renameChunks(directory: string): void {
  const renamed = (text: string): string => text.replaceAll(/(-[A-Z\d]{8})\.mjs/g, '$1-next.mjs');
  for (const name of readdirSync(directory).filter((each) => each.endsWith('.mjs'))) {
    const text = readFileSync(join(directory, name), 'utf8');
    rmSync(join(directory, name));
    writeFileSync(join(directory, renamed(name)), renamed(text));
  }
}

test('a worker whose files were replaced starts its first task, and recovers it after the restart', async () => {
  const installed = join(cluster.directory, 'installed');
  cpSync(dirname(bundlePath('worker')), installed, { recursive: true });
  const server = cluster.addServer({});
  const config = 'plugin "raw_exec" { config { enabled = true } }';
  const worker = cluster.addWorker({ servers: [server.host], executable: join(installed, 'main.mjs'), config });
  await cluster.start();
  renameChunks(installed);

  const [starts, end] = [join(cluster.directory, 'starts'), join(cluster.directory, 'end')];
  const script = `cat local/text >> ${starts}; until test -e ${end}; do sleep 0.1; done`;
  const task = {
    Name: 'main',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', script] },
    Templates: [{ DestPath: 'local/text', EmbeddedTmpl: '{{ "once" | toUpper }}' }],
  };
  await server.put('/v1/jobs', { Job: { ID: 'a', Type: 'batch', TaskGroups: [{ Name: 'a', Tasks: [task] }] } });
  const waitFor = (ClientStatus: string): Promise<void> =>
    eventually(async () => expect(await server.json('/v1/job/a/allocations')).toMatchObject([{ ClientStatus }]));
  await waitFor('running');
  await worker.restart();
  writeFileSync(end, '');
  await waitFor('complete');
  expect(readFileSync(starts, 'utf8')).toBe('ONCE');
});
