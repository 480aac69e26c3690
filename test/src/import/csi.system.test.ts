import { afterAll, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { write } from './api-objects.js';
import { ApiProxy } from './api-proxy.js';
import { IsolatedNomad, nomadObstacle } from './isolated-nomad.js';

const VOLUME = `
type        = "csi"
id          = "data[0]"
plugin_id   = "nfs"
external_id = "share-1"
capability { access_mode = "single-node-writer" attachment_mode = "file-system" }
mount_options { mount_flags = ["password=sesame"] }
secrets { key = "sesame" }
context { server = "files" }`;

const job = (ID: string, task: object, group: object = {}) => ({
  Job: {
    ID,
    TaskGroups: [{ Name: 'app', Tasks: [{ Name: 'app', Driver: 'docker', Config: { image: ID }, ...task }], ...group }],
  },
});

const obstacle = nomadObstacle();
const cluster = new Cluster();
let source: IsolatedNomad | undefined;
let proxy: ApiProxy | undefined;
afterAll(async () => {
  proxy?.close();
  await Promise.all([source?.kill(), cluster.stop()]);
});

skipUnless(
  test,
  obstacle === undefined,
  obstacle ?? '',
)('a CSI volume is imported, and held until its job stops on Nomad', async () => {
  source = new IsolatedNomad(cluster.directory, { hasClient: false });
  proxy = await ApiProxy.start({ socketPath: source.socketPath });
  const [server] = await Promise.all([
    cluster.addServer({ name: 'main', config: 'acl { enabled = true }' }).start(),
    source.started(),
  ]);
  const bootstrap = async (url: string) => ({
    url,
    token: (await write<{ SecretID: string }>({ url, token: '' }, '/v1/acl/bootstrap')).SecretID,
  });
  const [nomad, main] = [await bootstrap(proxy.url), await bootstrap(server.url)];
  const on = ({ url, token }: typeof main, words: string, ...args: readonly string[]) =>
    finished(steppe(...words.split(' '), `-address=${url}`, `-token=${token}`, ...args));
  const copy = (...flags: readonly string[]) =>
    on(main, 'import nomad', `-nomad-address=${nomad.url}`, `-nomad-token=${nomad.token}`, ...flags);

  const file = join(cluster.directory, 'data.volume');
  writeFileSync(file, VOLUME);
  const data = {
    Type: 'csi',
    Source: 'data',
    PerAlloc: true,
    AccessMode: 'single-node-writer',
    AttachmentMode: 'file-system',
  };
  await write(nomad, '/v1/jobs', job('nfs', { CSIPluginConfig: { ID: 'nfs', Type: 'node' } }));
  await write(nomad, '/v1/jobs', job('db', {}, { Volumes: { data } }));
  expect(await on(nomad, 'volume register', file)).toMatchObject({
    code: 0,
    text: expect.stringContaining('registered'),
  });

  expect(await copy()).toMatchObject({
    code: 2,
    text: expect.stringMatching(/lacks its secrets[^]*lacks its mount flags/),
  });
  const withFile = await copy(`-volume-file=${file}`);
  expect(withFile).toMatchObject({ code: 0, text: expect.stringContaining('default/data[0]: used by job db') });
  const { text } = await on(main, 'volume status', '-json', 'data');
  expect(JSON.parse(text)).toMatchObject({
    ExternalID: 'share-1',
    Context: { server: 'files' },
    MountOptions: { MountFlags: ['[REDACTED]'] },
  });
  expect(withFile.text + text + server.program.output).not.toContain('sesame');
  expect((await on(main, 'volume delete', 'data[0]')).text).toContain('Nomad used the volume');

  await on(nomad, 'job stop', '-detach', 'db');
  expect(await copy()).toMatchObject({ code: 0, text: expect.not.stringContaining('data[0]') });
  expect((await on(main, 'volume delete', 'data[0]')).text).toContain('controller');
});
