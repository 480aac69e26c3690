// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { ACME_FLAGS, IngressCluster, whyNoIngress } from './ingress-cluster.js';

const cluster = new IngressCluster();
const reason = whyNoIngress();
const tokens = new Map<string, string>();

async function addToken(name: string, namespace: string, capabilities: readonly string[]): Promise<void> {
  const rules = `namespace "${namespace}" {\\n policy = "read"\\n capabilities = ${JSON.stringify(capabilities)}\\n}`;
  await cluster.run(`printf '${rules}' | steppe acl policy apply ${name} -`);
  const created = await cluster.steppe(`acl token create -policy=${name}`);
  tokens.set(name, /Secret ID += (\S+)/.exec(created)?.[1] ?? '');
}

/** Both teams have an app `shop`. @returns also the errors */
const asTeam = (token: string, namespace: string, line: string): Promise<string> =>
  cluster.run(`env steppe ${line} -name=shop -namespace=${namespace} -token=${tokens.get(token)} 2>&1 || true`);
const requestsOf = (team: string, flags = ''): Promise<string> => asTeam(team, team, `app logs -requests ${flags}`);
const statusOf = async (team: string): Promise<Record<string, unknown>> =>
  JSON.parse((await asTeam(team, team, 'app status -json')).replaceAll(/^Warning: .*/gm, ''));
const deploy = (team: string, domain: string): Promise<string> =>
  cluster.deploy('shop', team, { domain: `${domain}.example.com` }, `steppe deploy -namespace=${team}`);

const untilLogged = (team: string, text: string | RegExp): Promise<string> =>
  eventually(async () => {
    const lines = await requestsOf(team);
    expect(lines).toMatch(text);
    return lines;
  });

/** The process of the ingress that listens on an address. */
async function findListener(address: string): Promise<string> {
  const sockets = await cluster.reader.on('client-1', `ss -xtlnp | grep '${address}'`);
  return /pid=(\d+)/.exec(sockets)?.[1] ?? '';
}

/** Sends requests over one connection. @returns the number of those that have succeeded */
const flood = async (team: string, count: number): Promise<number> =>
  Number(
    await cluster.run(
      `env curl -ks 'https://${team}.example.com/status/200/[1-${count}]' -w ' %{http_code}\\n' | grep -c ' 200$'`,
    ),
  );

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('the request log of an ingress with two teams', () => {
  beforeAll(async () => {
    await cluster.start();
    await Promise.all([cluster.joinClient('client-1'), cluster.startPebble()]);
    await cluster.point('10.0.0.21', 'red', 'blue');
    for (const team of ['red', 'blue']) {
      await cluster.steppe(`namespace apply ${team}`);
      await addToken(team, team, ['read-logs']);
    }
    await addToken('viewer', 'red', []);
    const enable = async (): Promise<void> => {
      for (const team of ['red', 'blue'])
        await cluster.steppe(`ingress enable -namespace=${team} -node=client-1 ${ACME_FLAGS}`);
    };
    await Promise.all([enable(), deploy('red', 'red'), deploy('blue', 'blue')]);
    for (const team of ['red', 'blue']) await cluster.untilVisit(team, team);
  });
  afterAll(() => cluster.hosts.remove());

  test('failing requests need no log, concern only their team, and end with their cause', async () => {
    await eventually(async () => {
      await cluster.run(`env curl -ks 'https://red.example.com/error/[1-20]'`);
      expect(await statusOf('red')).toMatchObject({ Health: 'degraded', Problems: [{ Kind: 'requests' }] });
    });
    expect(await statusOf('blue')).toMatchObject({ Health: 'healthy' });
    const { Counters } = JSON.parse(await cluster.steppe('operator api /v1/steppe/ingress?namespace=red'));
    const listFor = (team: string, namespace: string): Promise<string> =>
      cluster.run(
        `env steppe operator api -token=${tokens.get(team)} '/v1/steppe/client/ingress/${Counters.AllocID}/failing-apps?namespace=${namespace}' 2>&1 || true`,
      );
    expect(await listFor('red', '*')).toContain('"Namespace":"red"');
    expect([await listFor('blue', '*'), await listFor('blue', 'red')]).toEqual([
      expect.stringMatching(/^\[]/),
      expect.stringContaining('Permission denied'),
    ]);
    expect(await cluster.reader.on('client-1', 'env curl -s http://127.0.0.1:4680/metrics')).toContain('404');
    await flood('red', 2_000);
    await eventually(async () => expect(await statusOf('red')).toMatchObject({ Health: 'healthy' }));
  });

  test('is off at first, says how to turn it on, and shows no figures', async () => {
    expect(await requestsOf('red')).toContain('steppe ingress enable -namespace=red -request-log');
    expect(await statusOf('red')).toMatchObject({ Traffic: null, TrafficProblem: '' });
    expect(await requestsOf('red', '-stderr')).toContain('-stderr cannot be used with -requests');
    await cluster.steppe('ingress enable -namespace=red -request-log');
    expect(await cluster.steppe('ingress status')).toMatch(/Request Log += on/);
    await untilLogged('red', /^==> No requests since \d{4}-/);
  });

  test('shows each team the requests of its app, and stores no query, header or password', async () => {
    await cluster.visit('red/cart?token=hunter1', '-u me:hunter2 -H "Cookie: hunter3"');
    await cluster.visit(`red/${'x'.repeat(5_000)}`, '-X POST');
    await cluster.visit('blue/of-blue');
    await cluster.visit('blue/call/shop.red.app.nomad:4680');
    const lines = await untilLogged('red', 'shop.red.app.nomad');
    expect(lines.trim().split('\n')).toEqual([
      expect.stringMatching(/^\d{4}-\S+Z 200 +\d{3,}\.\d ms GET red\.example\.com \/cart$/),
      expect.stringMatching(/ POST red\.example\.com \/x{196}\.\.\.$/),
      expect.stringMatching(/ GET shop\.red\.app\.nomad \/$/),
    ]);
    expect(await requestsOf('red', '-n=1')).toMatch(/^[^\n]+app\.nomad \/\n$/);
    expect(await untilLogged('blue', '/call/')).not.toContain('/cart');
    const search =
      'grep -rlI --exclude-dir={bin,etc,lib,lib64,proc,sbin,sys,usr,dev,run} -D skip "hunter[123]" /var/lib/steppe-worker';
    expect(await cluster.reader.on('client-1', `env ${search} || test $? = 1`)).toBe('');
  });

  test('shows lines only with read-logs, and figures with read-job, in the namespace of the app', async () => {
    expect(await asTeam('viewer', 'red', 'app logs -requests')).toContain('Permission denied');
    expect(await asTeam('viewer', 'red', 'app status')).toMatch(
      /Requests += 3 in the last .*, 0 failed, median \d+ ms/,
    );
    const get = (token: string, path: string): Promise<string> =>
      cluster.run(
        `env curl -s --cacert /run/shared/ca.pem -H 'X-Nomad-Token: ${tokens.get(token)}' 'https://10.0.0.11:4646/v1/steppe/${path}'`,
      );
    const { AllocID } = JSON.parse(await get('blue', 'ingress?namespace=blue')).RequestLog;
    for (const subject of ['requests', 'traffic']) {
      const path = `client/ingress/${AllocID}/${subject}`;
      expect(await get('blue', `${path}/shop?namespace=red`)).toContain('Permission denied');
      expect(await get('blue', `${path}/shop?namespace=blue&app=red/shop`)).not.toMatch(/cart|"Requests":3/);
    }
  });

  test('gives an app no request that the router of another job has served', async () => {
    const rule = 'Host(`red.example.com`) && PathPrefix(`/docs`)';
    await cluster.runTagged('red', 'docs', [
      `http.routers.steppe_red_shop_red_example_com.rule=${rule}`,
      `http.routers.r1.rule=${rule}`,
    ]);
    await cluster.untilVisit('red/docs', 'docs');
    await cluster.visit('red/docs/own');
    await cluster.visit('red/later');
    expect(await untilLogged('red', '/later')).not.toContain('/docs/own');
  });

  test('counts all requests of a flood, and keeps the lines of the other app', async () => {
    expect(await flood('blue', 1_200)).toBe(1_200);
    expect((await untilLogged('blue', '/200/1200')).match(/ GET /g)).toHaveLength(1_000);
    expect(await statusOf('blue')).toMatchObject({ Traffic: { Requests: 1_202, Failures: 0 } });
    expect(await requestsOf('red')).toContain('/cart');
  });

  test('loses no line over a request that is not UTF-8', async () => {
    for (const target of [String.raw`/query?\xff`, String.raw`https://\xff.example.com/`])
      await cluster.run(`env curl -ks --http1.1 --request-target "$(printf '${target}')" https://blue.example.com`);
    await cluster.visit('blue/afterwards');
    expect(await untilLogged('blue', '/afterwards')).toContain(' /query\n');
    expect(await statusOf('blue')).toMatchObject({ Traffic: { IsComplete: true } });
  });

  test('serves while the controller hangs, and then says that requests are missing', async () => {
    const pid = await findListener('request-log.sock');
    await cluster.reader.on('client-1', `kill -STOP ${pid}`);
    expect(await flood('blue', 3_000)).toBe(3_000);
    expect(await statusOf('blue')).toMatchObject({
      Traffic: null,
      TrafficProblem: expect.stringContaining('does not answer'),
    });
    await cluster.reader.on('client-1', `kill -CONT ${pid}`);
    await eventually(async () => expect(await statusOf('red')).toMatchObject({ Traffic: { IsComplete: false } }));
    expect(await requestsOf('red')).toContain('may be missing');
  });

  test('follows the requests across a restart of the controller', async () => {
    const follow = `steppe app logs -requests -f -n=1 -name=shop -namespace=red -token=${tokens.get('red')}`;
    const pid = await cluster.run(`(setsid ${follow} > /run/followed 2>&1 & echo $!)`);
    await eventually(async () => expect(await cluster.run('env cat /run/followed')).toContain('/later'));
    await cluster.reader.on('client-1', `kill -KILL ${await findListener('request-log.sock')}`);
    await eventually(async () => {
      await cluster.visit('red/restarted');
      expect(await cluster.run('env cat /run/followed')).toMatch(/may be missing here[^]+\/restarted/);
    });
    await cluster.run(`kill ${pid}`);
  });

  test('keeps its lines while the agent and the proxy restart', async () => {
    await cluster.stopAgent('client-1', 'steppe-worker');
    await cluster.steppe('start', 'client-1');
    await cluster.reader.on('client-1', `kill -KILL ${await findListener(':443 ')}`);
    await untilLogged('red', /may be missing[^]+\/restarted/);
  });

  test('counts the 503 of an app without a healthy instance as its failure', async () => {
    await cluster.visit('red/status/500');
    await cluster.untilVisit('red/down', / 503$/);
    await untilLogged('red', / 503 .* \/down/);
    expect(await asTeam('red', 'red', 'app status')).toMatch(/, [1-9]\d* failed/);
  });

  test('keeps the requests of a destroyed app from the next of its name, and from the next owner of its domain', async () => {
    await cluster.steppe('app destroy -yes -name=shop -namespace=red');
    await cluster.steppe('ingress allow -namespace=blue -app=shop red.example.com');
    await Promise.all([deploy('blue', 'red'), deploy('red', 'other')]);
    await cluster.untilVisit('red/handed-over', 'blue');
    expect(await untilLogged('blue', '/handed-over')).not.toContain('/down');
    await untilLogged('red', /^==> No requests since [^\n]+\n$/);
  });
});
