import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { isAlive } from '@steppe/runtime/internal';
import { createTempDirectory, eventually, SimClock, skipUnless } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CniFingerprinter } from '../../fingerprint/cni-fingerprinter.js';
import type { Fingerprint } from '../../fingerprint/fingerprinter.js';
import { runProgram } from '../../host/run-program.js';
import { canCreateNetworks } from '../../testing/network-machine.js';
import { CniAttachments } from './cni-attachments.js';
import { PinnedNamespace } from './pinned-namespace.js';

/** Logs its calls. A file such as `b.ADD.fault` has commands that it runs instead of succeeding. */
const PLUGIN = `#!/bin/sh
[ -n "$CNI_COMMAND" ] || { echo "CNI test plugin v1.5.1" >&2; exit; }
call=\${0##*/}.$CNI_COMMAND
cat >$call.input; echo "$CNI_NETNS" >$call.netns; echo $$ >$call.pid; echo $call >>calls
[ ! -e $call.fault ] || . ./$call.fault
echo '{"from": "'$call'"}'`;
const FAIL = `echo '{"code": 11, "msg": "busy", "details": "try later"}'; exit 1`;
const ADDS = 'a.ADD b.ADD c.ADD';
const DELS = 'c.DEL b.DEL a.DEL';

skipUnless(
  describe,
  canCreateNetworks(),
  'cannot create network namespaces',
)('CNI networks', () => {
  let directory: string;
  let allocId: string;
  let clock: SimClock;
  let cancel: AbortController;
  const warn = jest.fn();

  const path = (name: string): string => join(directory, name);
  const read = (name: string): string => readFileSync(path(name), 'utf8').trim();
  const write = (name: string, text: string): void => writeFileSync(path(name), text, { mode: 0o755 });
  const calls = (): string => read('calls').replaceAll('\n', ' ');
  const netns = (command: string): Promise<string> => runProgram('ip', ['netns', command, allocId]);
  const options = () => ({ path: directory, configDir: directory });
  const startAgent = (): CniAttachments =>
    new CniAttachments(options(), {
      records: path('records'),
      signal: cancel.signal,
      clock,
      logger: { ...silentLogger, warn, error: warn },
    });
  const attach = (agent: CniAttachments): Promise<unknown> => {
    const ports = [{ label: 'http', value: 5_000, to: -1, hostIp: '' }];
    return agent.attach({
      allocId,
      name: 'lab',
      namespace: `/run/netns/${allocId}`,
      ports,
      args: '',
      signal: cancel.signal,
    });
  };
  const expectNothingLeft = (): void => {
    expect(readdirSync(path('records'))).toEqual([]);
    expect(existsSync(new PinnedNamespace(allocId).path)).toBe(false);
  };
  /** Lets the delays between attempts pass, but not the deadlines of calls. */
  const skipDelays = (): void => {
    const setTimer = clock.setTimer.bind(clock);
    jest.spyOn(clock, 'setTimer').mockImplementation((ms, callback) => {
      if (ms === 60_000) return setTimer(ms, callback);
      setImmediate(callback);
      return setTimer(ms, () => undefined);
    });
  };

  beforeEach(async () => {
    [directory, allocId, clock, cancel] = [createTempDirectory(), randomUUID(), new SimClock(), new AbortController()];
    warn.mockClear();
    const plugins = [{ type: 'a' }, { type: 'b', capabilities: { portMappings: true } }, { type: 'c' }];
    for (const { type } of plugins) write(type, PLUGIN);
    write('lab.conflist', JSON.stringify({ name: 'lab', cniVersion: '1.0.0', plugins }));
    await netns('add');
  });

  afterEach(async () => {
    cancel.abort();
    await new PinnedNamespace(allocId).unpin();
    await netns('delete');
  });

  test('chains the plugins, checks them after a restart, and releases them without the file', async () => {
    await attach(startAgent());
    const portMappings = ['tcp', 'udp'].map((protocol) => ({ hostPort: 5_000, containerPort: 5_000, protocol }));
    expect(JSON.parse(read('b.ADD.input'))).toMatchObject({
      prevResult: { from: 'a.ADD' },
      runtimeConfig: { portMappings },
    });
    rmSync(path('lab.conflist'));
    write('c.CHECK.fault', FAIL);
    const restarted = startAgent();
    await Promise.all([attach(restarted), attach(restarted)]);
    await restarted.detach(allocId);
    expect(calls()).toBe(`${ADDS} a.CHECK b.CHECK c.CHECK ${DELS}`);
    expect(warn.mock.calls).toMatchObject([[expect.any(String), { error: expect.stringContaining('(check): busy') }]]);
    expect(JSON.parse(read('a.DEL.input'))).toEqual({
      type: 'a',
      name: 'lab',
      cniVersion: '1.0.0',
      prevResult: { from: 'c.ADD' },
    });
    expectNothingLeft();
  });

  test.each([
    [FAIL, 'busy; try later'],
    ['echo crashed >&2; exit 2', 'the program exited with status 2; crashed'],
    ['exit 0', 'its result is not a JSON object'],
    ['yes', 'the program printed more than 1 MiB'],
  ])('releases after each ADD that fails with %s', async (fault, reason) => {
    write('b.ADD.fault', fault);
    skipDelays();
    await expect(attach(startAgent())).rejects.toThrow(
      `failed to configure network: plugin type="b" failed (add): ${reason}`,
    );
    expect(calls()).toBe('a.ADD b.ADD b.DEL a.DEL '.repeat(3).trim());
    expectNothingLeft();
  });

  test('kills a plugin that hangs, and tries again', async () => {
    write('b.ADD.fault', 'rm $call.fault; sleep 1000');
    skipDelays();
    const attached = attach(startAgent());
    await eventually(() => expect(existsSync(path('b.ADD.fault'))).toBe(false));
    const pid = Number(read('b.ADD.pid'));
    await clock.advance(60_000);
    await attached;
    expect([calls(), isAlive(pid)]).toEqual([`a.ADD b.ADD b.DEL a.DEL ${ADDS}`, false]);
  });

  test.each([
    ['is replaced', false],
    ['is lost in a reboot', true],
  ])('releases before it attaches again if the namespace %s', async (_title, isReboot) => {
    const pinned = new PinnedNamespace(allocId);
    await attach(startAgent());
    await netns('delete');
    await netns('add');
    if (isReboot) await pinned.unpin();
    await attach(startAgent());
    expect([calls(), read('a.DEL.netns')]).toEqual([`${ADDS} ${DELS} ${ADDS}`, isReboot ? '' : pinned.path]);
  });

  test('goes on past a DEL that fails, and repeats only that one, also after a restart', async () => {
    const agent = startAgent();
    await attach(agent);
    write('b.DEL.fault', FAIL);
    await agent.detach(allocId);
    expect(await startAgent().releaseAll()).toEqual([expect.stringContaining('type="b" failed (del): busy')]);
    rmSync(path('b.DEL.fault'));
    await startAgent().detachOthers(() => true);
    await eventually(expectNothingLeft);
    expect(calls()).toBe(`${ADDS} ${DELS} b.DEL b.DEL`);
  });

  test('the records are enough to release everything, as when a node is uninstalled', async () => {
    await attach(startAgent());
    const deps = { records: path('records'), signal: cancel.signal, clock, logger: silentLogger };
    expect(await new CniAttachments(undefined, deps).releaseAll()).toEqual([]);
    expect(calls()).toBe(`${ADDS} ${DELS}`);
    expectNothingLeft();
  });

  test('gives up a DEL that never succeeds', async () => {
    const agent = startAgent();
    await attach(agent);
    write('b.DEL.fault', FAIL);
    skipDelays();
    await agent.detachOthers(() => false);
    await eventually(expectNothingLeft);
    expect(warn.mock.lastCall?.[0]).toContain('gave up');
  });

  test('the fingerprint follows the files, and has the versions of plugins', async () => {
    const fingerprinter = new CniFingerprinter(options(), { clock });
    const first = await fingerprinter.fingerprint();
    expect(first.resources?.interfaces).toMatchObject([{ mode: 'cni/lab' }]);
    expect(first.attributes['plugins.cni.version.b']).toBe('v1.5.1');
    const changed = new Promise<Fingerprint>((resolve) => void fingerprinter.follow(resolve, cancel));
    rmSync(path('b'));
    await clock.advance(30_000);
    expect(await changed).toEqual({
      attributes: {},
      removed: Object.keys(first.attributes),
      resources: { interfaces: [] },
    });
  });
});
