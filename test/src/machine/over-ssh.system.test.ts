import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { join } from 'node:path';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoSshHosts } from '../docs/test-hosts.js';
import { copySteppe, NEXT_VERSION } from './workstation.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const reason = whyNoSshHosts();

const [SERVER, CLIENT] = ['root@10.0.0.11', 'root@10.0.0.21'];
const [THIS, NEXT] = ['node /run/shared/this/bundle/main.mjs', 'node /run/shared/next/bundle/main.mjs'];
const VERSIONS = '/usr/local/lib/steppe/versions';
const JOB = `job "idle" {
  task "idle" {
    driver = "exec"
    config {
      command = "/bin/sleep"
      args    = ["9999"]
    }
  }
}`;

const run = (line: string, ...output: readonly string[]): Promise<string> => reader.on('workstation', line, ...output);
const refused = (line: string): Promise<string> => reader.refused('workstation', line);

/** Kills a command and its ssh when it has printed a text. */
const interrupt = (line: string, text: string): Promise<string> =>
  run(`setsid --wait bash -c '${line} 2>&1 | { grep -m 1 "${text}"; kill -9 0; }' || true`);

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('steppe machine', () => {
  beforeAll(async () => {
    await hosts.create({ workstation: '10.0.0.2', server: '10.0.0.11', client: '10.0.0.21' });
    await hosts.startSsh();
    copySteppe(join(hosts.shared, 'this'));
    copySteppe(join(hosts.shared, 'next'), NEXT_VERSION);
  });
  afterAll(() => hosts.remove());

  test('changes nothing in a dry run, for an unknown host key, or without Node.js', async () => {
    expect(await run(`${THIS} machine add -dry-run ${SERVER}`)).toContain('found a new cluster');
    expect(
      await refused(`${THIS} machine add -ssh-option=BatchMode=yes -ssh-option=HostKeyAlias=unknown ${SERVER}`),
    ).toContain('Host key verification failed');
    expect(await refused(`${THIS} machine add -node-version=99.0.0 ${SERVER}`)).toContain('STEPPE_NODE_MIRROR');
    expect(await refused(`${THIS} machine add -- -V`)).toContain('is not a destination');
    await reader.on('server', 'test ! -e /usr/local/lib/steppe');
  });

  test('finishes after interruptions, and leaves no join token', async () => {
    const add = `${THIS} machine add -single ${SERVER}`;
    for (const text of ['Uploading Steppe', 'Founding', 'Waiting until'])
      expect(await interrupt(add, text)).toMatch(new RegExp(`^ *${text}`));
    await run(add, `${SERVER} is ready, as the first server.`);
    await reader.on('server', 'ls /usr/local/lib/steppe | grep -c staged || true', '0');
    expect(await run(`${THIS} machine add ${CLIENT}`)).not.toContain('steppe1-');
    await run(`${THIS} join-token list -t '{{ range . }}{{ .Status }}{{ end }}'`, 'revoked');
  });

  test('upgrades no client before the servers, or after a failure', async () => {
    expect(await refused(`${NEXT} machine upgrade ${CLIENT}`)).toContain('not among the machines: server.global');
    await reader.on('server', 'echo "mistake {" >> /etc/steppe/server.hcl');
    expect(await refused(`${NEXT} machine upgrade ${CLIENT} ${SERVER}`)).toContain(`were not changed: ${CLIENT}.`);
    await reader.on('server', `sed -i '$d' /etc/steppe/server.hcl`);
    expect(await reader.on('server', 'steppe version; cat /etc/systemd/system/steppe.service')).not.toContain(
      NEXT_VERSION,
    );
    await reader.on('client', `ls ${VERSIONS} | wc -l`, '1');
  });

  test('keeps two versions, and that of the task supervisor', async () => {
    await run(`echo '${JOB}' | ${THIS} job run -detach -`);
    const findTask = 'until pgrep -xf "/bin/sleep 9999"; do sleep 0.2; done';
    const task = await reader.on('client', findTask);
    await run(`${NEXT} machine upgrade`, `The client client is ready, with version ${NEXT_VERSION}.`);
    await run(`touch /run/shared/next/bundle/another-build; ${NEXT} machine upgrade`, 'Restarting the client ...');
    await reader.on('server', `ls ${VERSIONS} | wc -l`, '2');
    await reader.on('client', `ls ${VERSIONS} | wc -l`, '3');
    expect(await reader.on('client', findTask)).toBe(task);
    expect(await run(`${NEXT} machine upgrade`, "Steppe's own jobs are up to date.")).not.toMatch(
      /Restarting|Uploading/,
    );
    expect(await refused(`${THIS} machine upgrade`)).toContain('roll back with -force');
  });

  test('start repairs a unit whose Node.js is gone', async () => {
    await reader.on(
      'server',
      `systemctl stop steppe; sed -i 's|^ExecStart=[^ ]*|ExecStart=/gone/node|' /etc/systemd/system/steppe.service`,
    );
    await reader.on('server', 'steppe start', 'Updated /etc/systemd/system/steppe.service.');
  });

  test('does not bring back a machine that has left', async () => {
    await reader.on('client', 'steppe-worker leave -deadline=1s');
    expect(await run(`${NEXT} machine upgrade`)).toMatch(/Skipping (?:client|root@10.0.0.21): /);
  });
});
