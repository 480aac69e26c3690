import { afterEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const ID = '5b1c0d9a-3333-4333-8333-000000000003';
const VOLUME = {
  ID,
  Name: 'uploads',
  Namespace: 'default',
  PluginID: 'mkdir',
  NodeID: 'fb2170a8-4444-4444-8444-000000000004',
  NodePool: 'default',
  State: 'ready',
  HostPath: '/srv/uploads',
  RequestedCapabilities: [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }],
  Allocations: [],
};

const listing = (...volumes: readonly object[]): Script => ({
  'GET /v1/volumes': ({ query }) => ({ body: query['type'] === 'host' ? volumes : [] }),
});

const directory = createTempDirectory();
let agent: ScriptedAgent | undefined;
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent(script);
  return agent;
};
afterEach(async () => {
  await agent?.stop();
});

test('creates a volume from a file, and waits until it is ready', async () => {
  const file = join(directory, 'uploads.hcl');
  writeFileSync(file, 'name = "uploads"\ntype = "host"\ncapacity_min = "1MiB"');
  let reads = 0;
  const { run, requests } = await start({
    'PUT /v1/volume/host/create': { Volume: { ...VOLUME, State: 'pending' }, Warnings: '', Index: 7 },
    [`GET /v1/volume/host/${ID}`]: () => {
      reads += 1;
      return { index: 7 + reads, body: { ...VOLUME, State: reads < 2 ? 'pending' : 'ready' } };
    },
  });
  const { code, out } = await run('volume create', [file]);
  expect([code, out]).toEqual([0, `Created host volume uploads with ID ${ID}\n`]);
  expect([reads, requests[0]?.body]).toMatchObject([
    2,
    { Volume: { Name: 'uploads', RequestedCapacityMinBytes: 1_048_576 } },
  ]);
});

test('lists volumes, and shows the only one that matches', async () => {
  const { run } = await start({ ...listing(VOLUME), [`GET /v1/volume/host/${ID}`]: VOLUME });
  const list = await run('volume status');
  expect(list.out).toContain('5b1c0d9a  uploads  default    mkdir      fb2170a8  default    ready');
  const one = await run('volume status', [ID.slice(0, 4)]);
  expect(one.out).toMatch(/Host Path\s+= \/srv\/uploads[^]*single-node-writer[^]*No allocations placed/);
});

describe('a prefix of an id', () => {
  const OTHER = { ...VOLUME, ID: '5b2d0d9a-3333-4333-8333-000000000003', Name: 'logs' };
  const file = join(directory, 'logs.hcl');
  const script = {
    ...listing({ ...VOLUME, Namespace: 'team' }, OTHER),
    [`GET /v1/volume/host/${ID}`]: VOLUME,
    [`DELETE /v1/volume/host/${ID}`]: { Index: 9 },
    'PUT /v1/volume/host/register': { Volume: VOLUME, Warnings: '', Index: 7 },
  };
  const commands = [
    ['volume status', []],
    ['volume delete', []],
    ['volume register', [file]],
  ] as const;

  const argsFor = (files: readonly string[], id: string) => (files.length === 0 ? [id] : [`-id=${id}`, ...files]);

  test.each(commands)('%s accepts it if there is only one match', async (command, args) => {
    writeFileSync(file, 'name = "logs"\ntype = "host"');
    const { run, requests } = await start(script);
    const { code, out, error } = await run(command, argsFor(args, '5b1'));
    expect([code, error]).toEqual([0, '']);
    expect(out).toContain(ID);
    if (command === 'volume delete') expect(requests.at(-1)?.query).toMatchObject({ namespace: 'team' });
    if (command === 'volume register') expect(requests[1]?.body).toMatchObject({ Volume: { ID, Name: 'logs' } });
  });

  test.each(commands)('%s refuses it with a list if there are several', async (command, args) => {
    writeFileSync(file, 'name = "logs"\ntype = "host"');
    const { run, requests } = await start(script);
    const { code, error } = await run(command, argsFor(args, '5b'));
    expect(code).toBe(1);
    expect(error).toMatch(/Prefix matched multiple volumes\n\nID [^]*uploads[^]*logs/);
    expect(requests.every(({ method }) => method === 'GET')).toBe(true);
  });
});

describe('claims', () => {
  const CLAIM = {
    ID: 'c1a1c0de-5555-4555-8555-000000000005',
    Namespace: 'default',
    JobID: 'db',
    TaskGroupName: 'main',
    AllocID: '',
    VolumeID: ID,
    VolumeName: 'uploads',
  };

  test('are listed, also by job, group and volume', async () => {
    const { run, requests } = await start({ 'GET /v1/volumes/claims': [CLAIM] });
    const { out } = await run('volume claim list', ['-job=db', '-group=main', '-volume-name=uploads']);
    expect(out).toMatch(/^ID +Namespace +Job ID +Volume ID +Volume Name\nc1a1c0de +default +db +5b1c0d9a +uploads\n$/);
    expect(requests[0]?.query).toMatchObject({ job_id: 'db', task_group: 'main', volume_name: 'uploads' });
  });

  test('are deleted by id or prefix, after a confirmation', async () => {
    const deletion = `DELETE /v1/volumes/claim/${CLAIM.ID}`;
    const { run, seen } = await start({ 'GET /v1/volumes/claims': [CLAIM], [deletion]: { Index: 9 } });
    const refused = await run('volume claim delete', [CLAIM.ID]);
    expect(refused.error).toContain('This command requires -y option when running in non-interactive mode');
    const canceled = await run('volume claim delete', [CLAIM.ID], 'n\n', { isTerminal: true });
    expect(canceled.out).toContain('Cancelled.');
    expect(seen()).toEqual([]);
    const { out } = await run('volume claim delete', ['-y', 'c1a1']);
    expect(out).toBe(`Task group host volume claim ${CLAIM.ID} successfully deleted\n`);
    expect(seen().at(-1)).toBe(deletion);
  });
});
