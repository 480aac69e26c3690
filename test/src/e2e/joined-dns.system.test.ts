// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';
import { recursorProgram } from './mock-recursor.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const run = (line: string, ...output: readonly string[]): Promise<string> => reader.on('client', line, ...output);

const JOIN = 'steppe join 10.0.0.11:4646 CLIENT_TOKEN';
const DATA = '/var/lib/steppe-worker';
const NAME_SERVER = '-f ^steppe-name-server';
const RESOLVED = '192.0.2.1 192.0.2.99';

const SCRIPT = `while sleep 0.2; do echo $(for name in db.service.nomad www.example.test; do
  getent -s dns ahostsv4 $name | head -n 1 | cut -d ' ' -f 1; done); done`;
const MODULE = `const find = (name) => require('node:dns/promises').lookup(name, 4).then(({ address }) => address, String);
setInterval(async () => console.log(await find('db.service.nomad'), await find('www.example.test')), 200);`;

const EXEC = { Driver: 'exec', Config: { command: '/bin/sh', args: ['-c', SCRIPT] } };
const NODE = {
  Driver: 'node',
  Config: { module: 'local/main.cjs' },
  Templates: [{ DestPath: 'local/main.cjs', EmbeddedTmpl: MODULE }],
};
const group = (Name: string, task: object, rest: object = {}): object => ({
  Name,
  Tasks: [{ Name, Resources: { CPU: 20, MemoryMB: 128 }, ...task }],
  ...rest,
});
const Services = [
  { Name: 'db', Address: '192.0.2.1' },
  { Name: 'unasked', Address: '192.0.2.2' },
];
const TaskGroups = [
  group('host', EXEC, { Services }),
  group('bridge', EXEC, { Networks: [{ Mode: 'bridge' }] }),
  group('node', NODE),
];

const readLines = (): Promise<string[][]> =>
  Promise.all(
    ['host', 'bridge', 'node'].map(async (task) =>
      (await run(`cat ${DATA}/alloc/*/alloc/logs/${task}.stdout.0`)).split('\n').slice(0, -1),
    ),
  );

/** Waits until each task has resolved both names that many more times. */
async function waitForLookups(count: number): Promise<string[][]> {
  const before = await eventually(readLines);
  return eventually(async () => {
    const all = await readLines();
    for (const [at, lines] of all.entries()) {
      expect(lines.slice(before[at]?.length).slice(-count)).toEqual(Array.from({ length: count }, () => RESOLVED));
    }
    return all;
  });
}

const stopCommand = (dataDir: string, signal: string): string =>
  `read -r pid _ < ${dataDir}/agent.pid || true; kill -${signal} $pid; while [ -e /proc/$pid/exe ]; do sleep 0.1; done`;
const stopAgent = (signal: string): Promise<string> => run(stopCommand(DATA, signal));

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('DNS after init and join', () => {
  beforeAll(async () => {
    await hosts.create({ server: '10.0.0.11', client: '10.0.0.21' });
    await reader.on('server and client', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await run(`rm -f /etc/resolv.conf; echo 'nameserver 127.0.0.1' > /etc/resolv.conf
cat > recursor.cjs <<'EOF'\n${recursorProgram(53)}\nEOF
(sleep infinity | node recursor.cjs) &>/dev/null &`);
    await reader.on('server', 'steppe init');
    // The stopped agent's node must not go down, which would end its tasks.
    await reader.on(
      'server',
      `sed -i 's/^server {/& \\n  heartbeat_grace = "10m"/' /etc/steppe/server.hcl
${stopCommand('/var/lib/steppe', 'INT')}; steppe init`,
    );
    await run(JOIN);
    await reader.on('server', `cat > job.json <<'EOF'\n${JSON.stringify({ Job: { ID: 'dns', TaskGroups } })}\nEOF`);
    await reader.on('server', 'steppe job run -detach -json job.json');
  });
  afterAll(() => hosts.remove());

  test('tasks miss no lookup while their agent is killed, stopped and started', async () => {
    const before = await waitForLookups(1);
    await stopAgent('KILL');
    // That takes longer than a name server without tasks would stay.
    await waitForLookups(20);
    await run(
      `node -e "dns.setServers(['172.26.72.1']); dns.resolve4('unasked.service.nomad', (_, all) => console.log(...all))"`,
      '192.0.2.2',
    );
    await run(JOIN);
    await stopAgent('INT');
    await waitForLookups(2);
    await run(JOIN);
    const after = await waitForLookups(2);
    expect(new Set(after.flatMap((lines, at) => lines.slice(before[at]?.length)))).toEqual(new Set([RESOLVED]));
  });

  test('the agent replaces a name server that has died, which ends with the last task', async () => {
    await run(`kill -KILL $(pgrep ${NAME_SERVER})`);
    await waitForLookups(3);
    await stopAgent('KILL');
    await run('steppe agent -config=/etc/steppe/worker.hcl -stop-tasks');
    await eventually(() => reader.refused('client', `pgrep ${NAME_SERVER}`));
  });

  test('with port 53 taken, the agent starts and warns, and tasks resolve other names', async () => {
    await run(`node -e "net.createServer().listen(53, () => fs.writeFileSync('taken', ''))" &>/dev/null &
OTHER=$!; until [ -e taken ]; do sleep 0.1; done`);
    await run(JOIN);
    const health = (): Promise<string> => run('curl -fsk https://10.0.0.21:4646/v1/agent/health');
    expect(await health()).toContain('tasks cannot resolve services by DNS');
    // The node's server has the same answer for all names.
    await eventually(async () => expect((await readLines())[0]?.at(-1)).toBe('192.0.2.99 192.0.2.99'));
    expect(await reader.on('server', 'steppe doctor || true')).toMatch(/tasks cannot resolve/i);
    await run('kill $OTHER');
    await eventually(async () => expect(await health()).not.toContain('DNS'));
  });

  test('a second agent without root joins beside it', async () => {
    await run('useradd -m -d /var/lib/ann ann; cd /');
    const asAnn = 'setpriv --reuid=ann --regid=ann --clear-groups env HOME=/var/lib/ann';
    await run(`${asAnn} steppe join -name=second -http-port=4656 10.0.0.11:4646 CLIENT_TOKEN`);
    expect(await run('curl -fsk https://10.0.0.21:4656/v1/agent/health')).toContain('DNS cannot open the port');
  });
});
