import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, skipUnless } from '@steppe/testing';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findEtcd } from '../member/etcd-program.js';
import type { MemberRecord } from '../member/member-state-file.js';
import { Region, type Server } from '../testing/member-region.js';
import { readClusterVersion } from '../member/etcd-database.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const FUTURE = '3.99.0';

let region: Region;
let real: { readonly program: string; readonly version: string };
let searchPath: string;

/** Installs the real etcd under any version, as a package manager would. Each start leaves the file `started-<version>`. */
function install(version: string): void {
  const script = `#!/bin/sh
    [ "$1" = --version ] && echo "etcd Version: ${version}" && exit
    : > "${searchPath}/started-${version}"
    exec "${real.program}" "$@"`;
  writeFileSync(join(searchPath, 'new'), script, { mode: 0o755 });
  renameSync(join(searchPath, 'new'), join(searchPath, 'etcd'));
}

const hasStarted = (version: string): boolean => existsSync(join(searchPath, `started-${version}`));
const fileOf = (server: Server, path: string): string => join(server.directory, 'etcd', path);
const readJson = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'));
const notesOf = (server: Server): MemberRecord => readJson(fileOf(server, 'member.json')) as MemberRecord;
const pidOf = (server: Server): number => (readJson(fileOf(server, 'etcd.pid')) as { pid: number }).pid;

const refuses = (server: Server): Promise<void> =>
  eventually(() =>
    expect(server.state.engine.trouble).toEqual({
      message: expect.stringMatching(/^etcd 3\.99\.0 cannot .* upgrade Steppe$/),
      isWritable: false,
      needsOperator: true,
    }),
  );

const records = (server: Server, version: string): Promise<void> =>
  eventually(() => {
    expect(notesOf(server).etcd?.last).toBe(version);
    expect(server.state.engine.trouble).toBeUndefined();
  });

suite('a server with another etcd', () => {
  const settings = () => ({ expectServers: 1, staysInEtcd: true, searchPath, lingerMs: 60_000 });
  let server: Server;

  beforeEach(async () => {
    region = new Region();
    real = await findEtcd('etcd', process.env['PATH'] ?? '');
    searchPath = join(region.directory, 'bin');
    mkdirSync(searchPath);
    install(real.version);
    server = await region.start('a', settings());
    await (await region.led()).write('clusterVersion3.98.0');
    await records(server, real.version);
  });
  afterEach(() => region.remove());

  test('keeps its running member, and learns the version from it if there is no record', async () => {
    const pid = pidOf(server);
    await server.stop();
    writeFileSync(fileOf(server, 'member.json'), JSON.stringify({ ...notesOf(server), etcd: undefined }));
    install(FUTURE);
    server = await region.start('a', settings());
    await refuses(server);
    await (await region.led()).write('meanwhile');
    expect([pidOf(server), notesOf(server).etcd]).toEqual([pid, { last: real.version }]);

    server = await region.restart('a', { ...settings(), forceVersion: FUTURE });
    await records(server, FUTURE);
  });

  test('does not restart a crashed member with it, and recovers when the old etcd is back', async () => {
    const database = fileOf(server, 'data/member/snap/db');
    await eventually(() => expect(readClusterVersion(database)).toBe(real.version.replace(/\d+$/, '0')));
    install(FUTURE);
    process.kill(pidOf(server), 'SIGKILL');
    await refuses(server);
    install(real.version);
    await records(server, real.version);
    expect((await region.led()).notes).toEqual(['clusterVersion3.98.0']);
    expect(hasStarted(FUTURE)).toBe(false);
    expect(server.logger.messages('error').filter((message) => message.startsWith('refusing'))).toHaveLength(1);
  });

  test('is not added to the region until its etcd fits', async () => {
    install(FUTURE);
    await refuses(await region.start('b', settings()));
    expect(await server.state.peers?.list()).toEqual([{ serverId: 'a', isVoter: true }]);
    install(real.version);
    await region.waitForVoters('a', 'b');
    expect(hasStarted(FUTURE)).toBe(false);
  });
});
