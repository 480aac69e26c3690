// A killed process leaves its writes in the page cache, so only its system calls show what a power cut would lose.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { openHttpRequest } from '@steppe/runtime/http/internal';
import { jobSpec, ownLoopbackHost, programOnPath, skipUnless } from '@steppe/testing';
import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, runProgram, steppePath } from '../kit/programs.js';
import { findLosses } from './power-cut.js';
import { isSync, isWrite, straceCommand, type SystemCall } from './system-calls.js';
import { TraceFile } from './trace-file.js';

const cluster = new Cluster();
const at = (...names: readonly string[]): string => join(cluster.directory, ...names);
const writes = (text: string) => (call: SystemCall) => isWrite(call) && call.text.includes(text);

/** Commands of an operator, in one process tree, so that the trace includes the server that `init` starts. */
const SETUP = `
  set -e
  steppe() { "$NODE" "$STEPPE" "$@"; }
  steppe init -single -name=first -address=${ownLoopbackHost()} -dir="$PWD/hosts/first"
  steppe join -no-start -name=second -address=${ownLoopbackHost()} -dir="$PWD/hosts/second" \\
    $(steppe join-token create -role=client | cut -d' ' -f3-)
  steppe tls ca rotate
  steppe backup "$PWD/region.backup"
  steppe operator snapshot save "$PWD/saved.snap"
  steppe tls ca create
  kill $(cat hosts/first/server-data/agent.pid)`;

skipUnless(
  describe,
  programOnPath('strace') !== undefined,
  'strace is not installed',
)('flushes', () => {
  const trace = new TraceFile(at('agent.trace'));
  const auditLog = at('logs/steppe/audit.log');
  const agent = cluster.addServer({
    name: 'agent',
    runner: [...straceCommand(trace.path), process.execPath],
    config: `
      log_level = "debug"
      audit_log { enabled = true path = "${auditLog}" wait_for_disk = true }
      client { enabled = true }
      plugin "raw_exec" { config { enabled = true } }`,
  });
  const lossesAt = (promise: SystemCall, path: string) => findLosses(trace.read(), join(agent.dataDir, path), promise);

  /** Sends one request, and returns the call that begins its reply. */
  async function replyTo(send: () => Promise<unknown>): Promise<SystemCall> {
    const line = trace.countLines();
    await send();
    return trace.waitFor((call) => call.start >= line && isWrite(call) && call.target.includes(`${agent.host}:4646->`));
  }

  beforeAll(async () => {
    await cluster.start();
    await agent.waitForNodes(1);
  });
  // strace keeps the agent's output open, and can wait for ever for a thread that was killed during a call.
  afterAll(async () => {
    const tracer = /^TracerPid:\t([1-9]\d*)/m.exec(readFileSync(`/proc/${agent.pid}/status`, 'utf8'))?.[1];
    if (tracer !== undefined) process.kill(Number(tracer), 'SIGKILL');
    await agent.powerOff();
  });

  describe('an agent flushes', () => {
    test.each(['server/server-id', 'server/state/state.mdb', 'client/client-id', 'client/secret-id'])(
      '%s and its new directories before it reports its start',
      async (path) => {
        const losses = lossesAt(await trace.waitFor(writes('agent started!')), path);
        // A commit can be in progress at any time; the next test is about commits.
        expect(losses.filter((loss) => !path.endsWith('.mdb') || loss !== 'its content is not flushed')).toEqual([]);
      },
    );

    test('the pages of a commit, and then the meta page that refers to them, before the reply', async () => {
      const reply = await replyTo(() => agent.put('/v1/namespace/must-survive', { Name: 'must-survive' }));
      const calls = trace.read().filter(({ target, end }) => target.endsWith('/state.mdb') && end < reply.start);
      const after = (earlier?: SystemCall) => calls.filter(({ start }) => earlier !== undefined && start > earlier.end);
      const page = calls.find(writes('must-survive'));
      const sync = after(page).find(isSync);
      // A write to this descriptor returns only when it is on the disk.
      const synchronous = calls.findLast(({ name, text }) => name === 'openat' && /O_D?SYNC/.test(text));
      const meta = after(sync).find((call) => isWrite(call) && call.descriptor === synchronous?.descriptor);
      expect(Object.entries({ page, sync, meta }).flatMap(([step, call]) => (call ? step : []))).toEqual([
        'page',
        'sync',
        'meta',
      ]);
    });

    test('an upload before the reply', async () => {
      const body = Buffer.from('an archive');
      const digest = hash('sha256', body);
      const url = new URL(`${agent.url}/v1/upload/sha256:${digest}?size=${body.length}`);
      const reply = await replyTo(async () => (await openHttpRequest({ url, method: 'PUT', body })).resume());
      expect(lossesAt(reply, `server/uploads/sha256-${digest}`)).toEqual([]);
    });

    test('a gossip key before the reply', async () => {
      const Key = Buffer.alloc(32, 7).toString('base64');
      const reply = await replyTo(() => agent.put('/v1/agent/keyring/install', { Key }));
      expect(lossesAt(reply, 'server/serf.keyring')).toEqual([]);
      // The file is older than the request, and must not pass for its earlier content.
      const renames = trace.read().filter(({ strings }) => strings[1]?.endsWith('/serf.keyring'));
      const written = await trace.waitFor((call) => call.target.includes('/serf.keyring') && writes(Key)(call));
      expect(renames.some(({ start }) => start > written.end && start < reply.start)).toBe(true);
    });

    test('the metadata of its node before the reply', async () => {
      const reply = await replyTo(() =>
        agent.json('/v1/client/metadata', { method: 'POST', body: { Meta: { rack: 'r1' } } }),
      );
      expect(lossesAt(reply, 'client/metadata.json')).toEqual([]);
    });

    test('a host volume and its record before the reply', async () => {
      const reply = await replyTo(() =>
        agent.put('/v1/volume/host/create', { Volume: { Name: 'data', PluginID: 'mkdir' } }),
      );
      const [id = ''] = readdirSync(join(agent.dataDir, 'host_volumes'));
      expect(lossesAt(reply, `host_volumes/${id}`)).toEqual([]);
      expect(lossesAt(reply, 'client/volumes.json')).toEqual([]);
    });

    test('the record of an allocation before its task starts', async () => {
      const task = { Config: { command: '/bin/sleep', args: ['3601'] } };
      await agent.put('/v1/jobs', { Job: jobSpec('web', { task }) });
      const start = await trace.waitFor(({ name, strings }) => name === 'execve' && strings.includes('3601'));
      const [allocation] = await agent.json<readonly { readonly ID: string }[]>('/v1/job/web/allocations');
      expect(lossesAt(start, `client/allocs/${allocation?.ID}.json`)).toEqual([]);
    });

    test('the name of its audit log before it reports its start', async () => {
      const started = await trace.waitFor(writes('agent started!'));
      expect(findLosses(trace.read(), auditLog, started)).toEqual(['it has not been written']);
    });

    test('with wait_for_disk, an audit record before the reply', async () => {
      const reply = await replyTo(() => agent.put('/v1/namespace/audited', { Name: 'audited' }));
      const record = await trace.waitFor((call) => call.target === auditLog && writes('/namespace/audited')(call));
      expect(record.end).toBeLessThan(reply.start);
      expect(findLosses(trace.read(), auditLog, reply)).toEqual([]);
    });

    test('an audit record for which no reply waits, without another request', async () => {
      // A request from another origin is rejected before it reaches its route.
      await fetch(`${agent.url}/v1/namespace/rejected`, { method: 'PUT', headers: { Origin: 'http://example.com' } });
      const record = await trace.waitFor((call) => call.target === auditLog && writes('/namespace/rejected')(call));
      await trace.waitFor((call) => call.target === auditLog && isSync(call) && call.start > record.end);
    });
  });

  describe('the command line and the server of init flush', () => {
    const setup = new TraceFile(at('setup.trace'));
    const KEYS = 'hosts/first/server-keys';
    const DATA = 'hosts/first/server-data';

    beforeAll(async () => {
      const program = runProgram(cluster.write('setup.sh', SETUP), [], {
        runner: [...straceCommand(setup.path), 'sh'],
        cwd: cluster.directory,
        environment: {
          NODE: process.execPath,
          STEPPE: steppePath,
          HOME: at('home'),
          XDG_CONFIG_HOME: undefined,
          SUDO_UID: undefined,
          STEPPE_BACKUP_PASSPHRASE: 'correct horse battery',
        },
      });
      expect(await finished(program)).toMatchObject({ code: 0 });
    });

    test.each([
      ['init', 'server.hcl, with the keys', [`${KEYS}/ca-key.pem`, `${KEYS}/key.pem`, `${KEYS}/state-secret`]],
      ['init', 'server.hcl, with the keys', ['hosts/first/server.hcl', `${DATA}/agent-cert.pem`]],
      ['init', 'Saved the connection', ['home/.config/steppe/connection.json']],
      ['init', 'To add a client', [`${KEYS}/management.token`]],
      ['join', 'worker.hcl, with the keys', ['hosts/second/worker-keys/key.pem', 'hosts/second/worker.hcl']],
      ['tls ca rotate', 'has a new CA', [`${KEYS}/ca.pem`, `${KEYS}/ca-key.pem`, `${DATA}/agent-cert.pem`]],
      ['backup', 'Wrote and verified', ['region.backup']],
      ['operator snapshot save', 'State file written', ['saved.snap']],
      ['tls ca create', 'CA certificate key saved', ['nomad-agent-ca.pem', 'nomad-agent-ca-key.pem']],
    ])('before %s prints "%s": %j', async (_, text, paths) => {
      const printed = await setup.waitFor((call) => call.descriptor === 1 && writes(text)(call));
      expect(
        paths.flatMap((path) => findLosses(setup.read(), at(path), printed).map((loss) => `${path}: ${loss}`)),
      ).toEqual([]);
    });

    test('the record of a rotation before the first change of the CA', async () => {
      const change = await setup.waitFor((call) => isWrite(call) && call.target.includes('/.ca.pem.'));
      expect(findLosses(setup.read(), at(DATA, 'tls/rotation.json'), change)).toEqual([]);
    });
  });

  // Last, because an agent saves its first snapshot a minute after its start.
  describe('later, the agent flushes', () => {
    test('an automatic snapshot before it logs it', async () => {
      await agent.program.waitFor('saved a snapshot of the state');
      const logged = await trace.waitFor(writes('saved a snapshot of the state'));
      const [name = ''] = readdirSync(join(agent.dataDir, 'server/backups'));
      expect(lossesAt(logged, `server/backups/${name}`)).toEqual([]);
    });
  });
});
