import { afterEach, expect, test } from '@jest/globals';
import { eventually, jobSpec } from '@steppe/testing';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newCa, writeTlsFiles } from '../certificates/issuing-agents.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer, embedSingleNode, type ConfiguredAgent } from '../kit/configured-agent.js';
import { ObservedClock } from '../kit/observed-clock.js';
import { shell } from '../kit/single-node.js';
import { OtlpReceiver, partialSuccess } from './otlp-receiver.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const RAW_EXEC = 'plugin "raw_exec" { config { enabled = true } }';

async function run({ json }: ConfiguredAgent, id: string, script: string): Promise<void> {
  await json('/v1/jobs', { Job: jobSpec(id, { job: { Type: 'batch' }, task: { Config: shell(script) } }) });
  await eventually(async () => {
    expect(await json(`/v1/job/${id}/allocations`)).toMatchObject([{ ClientStatus: 'complete' }]);
  });
}

const logged = ({ log }: ConfiguredAgent, pattern: RegExp): Promise<void> =>
  eventually(() => expect(log.join('')).toMatch(pattern));

async function counter({ ask }: ConfiguredAgent, name: string): Promise<number> {
  const { text } = await ask('/v1/metrics?format=prometheus');
  return Number(new RegExp(`^${name}\\S* (\\d+)`, 'm').exec(text)?.[1]);
}

test('sends the logs of tasks and of the agent to the endpoint, with the headers', async () => {
  const receiver = new OtlpReceiver();
  const agent = await embedSingleNode(
    cluster,
    `${RAW_EXEC}
    otlp {
      endpoint = "${await receiver.start()}/otlp/"
      header "Authorization" { value = "Bearer hunter2" }
    }`,
  );
  await run(agent, 'web', `echo same; echo same; echo oops >&2; printf 'bad \\377 Grüße'`);
  agent.logger.named('acme').warn('odd values', { count: -3, share: 0.5, ok: true, list: ['a'], text: '\ud800' });
  await eventually(() => expect(receiver.bodiesOf('web')).toHaveLength(4));
  await eventually(() => expect(receiver.bodiesOf('steppe')).toContain('odd values'));

  const [{ ID }] = await agent.json<[{ ID: string }]>('/v1/job/web/allocations');
  const stdout = receiver.records.filter(({ attributes }) => attributes['log.iostream'] === 'stdout');
  expect(stdout.map(({ body }) => body)).toEqual(['same', 'same', 'bad \ufffd Grüße']);
  expect(new Set(stdout.map(({ observedTimeUnixNano }) => observedTimeUnixNano)).size).toBe(3);
  expect(stdout[1]).toEqual({
    timeUnixNano: stdout[1]?.observedTimeUnixNano,
    observedTimeUnixNano: expect.stringMatching(/^\d{19}$/),
    body: 'same',
    attributes: { 'log.iostream': 'stdout', 'log.record.uid': `${ID}/main.stdout.0:5` },
    resource: {
      'service.name': 'web',
      'service.namespace': 'default',
      'service.instance.id': ID,
      'host.name': agent.host,
      'nomad.region': 'global',
      'nomad.datacenter': 'dc1',
      'nomad.namespace': 'default',
      'nomad.job.id': 'web',
      'nomad.group.name': 'front',
      'nomad.alloc.id': ID,
      'nomad.task.name': 'main',
    },
  });
  const own = receiver.records.find(({ body }) => body === 'odd values');
  expect(own).toMatchObject({ severityNumber: 'SEVERITY_NUMBER_WARN', severityText: 'WARN' });
  expect(own?.attributes).toEqual({
    'logger.name': 'acme',
    count: '-3',
    share: 0.5,
    ok: true,
    list: '["a"]',
    text: '\ufffd',
  });
  const line = agent.log.find((each) => each.includes('odd values')) ?? '';
  expect(Number(own?.timeUnixNano?.slice(0, -6))).toBe(Date.parse(line.split(' ')[0] ?? ''));
  expect(receiver.requests[0]).toMatchObject({
    method: 'POST',
    url: '/otlp/v1/logs',
    headers: { authorization: 'Bearer hunter2', 'content-type': 'application/x-protobuf', 'content-encoding': 'gzip' },
  });
  receiver.replies.push({ status: 503 });
  agent.logger.info('refused at first');
  await logged(agent, /failed to export the agent's log/);
  await agent.agent.stop();
  expect(receiver.bodiesOf('steppe')).toEqual(
    expect.arrayContaining(['agent started', 'refused at first', 'stopping']),
  );
});

test('task_logs and agent_log_level choose what is sent', async () => {
  const receiver = new OtlpReceiver();
  const block = `otlp { endpoint = "${await receiver.start()}/v1/logs" task_logs = false agent_log_level = "debug" }`;
  const agent = await embedSingleNode(cluster, `${RAW_EXEC} log_level = "warn" ${block}`);
  await run(agent, 'web', 'echo private');
  agent.logger.trace('too fine');
  agent.logger.debug('fine enough');
  await agent.agent.stop();
  expect(receiver.bodiesOf('web')).toEqual([]);
  expect(receiver.bodiesOf('steppe').filter((body) => body.includes('fine'))).toEqual(['fine enough']);
  expect(receiver.requests[0]?.url).toBe('/v1/logs');
});

test('repeats a request unless its records are refused, and reports those', async () => {
  const receiver = new OtlpReceiver();
  const agent = await embedSingleNode(
    cluster,
    `${RAW_EXEC}
    telemetry { prometheus_metrics = true }
    otlp { endpoint = "${await receiver.start()}" agent_log_level = "off" header "X-Key" { value = "hunter2" } }`,
  );
  const loginPage = { status: 200, headers: { 'Content-Type': 'text/html' }, body: '<form>' };
  for (const reply of [{ status: 401 }, { status: 500 }, { status: 503 }, loginPage]) {
    const { status } = reply;
    receiver.replies.push(reply);
    await run(agent, `retried-${status}`, 'echo kept');
    await eventually(() => expect(receiver.bodiesOf(`retried-${status}`)).toEqual(['kept']));
  }
  receiver.replies.push({ status: 400, body: 'bad key hunter2' });
  await run(agent, 'refused', 'echo dropped');
  await logged(agent, /ERROR.*rejected log records.*records=1.*answered 400: bad key \[redacted\]/);
  receiver.replies.push(partialSuccess(1, 'too old'));
  await run(agent, 'partly', 'echo once');
  await logged(agent, /ERROR.*rejected log records.*too old/);
  await run(agent, 'later', 'echo sent');
  await eventually(async () => expect(await counter(agent, 'nomad_otlp_sent')).toBe(5));
  expect(await counter(agent, 'nomad_otlp_dropped')).toBe(2);
  expect(await counter(agent, 'nomad_task_logs_failures')).toBe(4);
  expect(['refused', 'partly', 'steppe'].map((service) => receiver.bodiesOf(service))).toEqual([[], ['once'], []]);
});

test('waits as long as Retry-After says, and counts the records of the agent that do not fit meanwhile', async () => {
  const receiver = new OtlpReceiver();
  const clock = new ObservedClock();
  const waits: (() => void)[] = [];
  const setTimer = clock.setTimer.bind(clock);
  clock.setTimer = (ms, callback) => {
    const timer = setTimer(ms, callback);
    if (ms > 440_000 && ms < 555_000) waits.push(() => [timer.cancel(), callback()]);
    return timer;
  };
  receiver.replies.push({ status: 503, headers: { 'Retry-After': '555' } });
  const block = `otlp { endpoint = "${await receiver.start()}" }`;
  const agent = await embedServer(cluster, `log_level = "warn" ${block}`, { clock });
  await eventually(() => expect(waits).toHaveLength(1));
  for (let i = 0; i < 20_000; i += 1) agent.logger.info('flood');
  expect(receiver.requests).toHaveLength(1);
  waits[0]?.();
  await logged(agent, /the OTLP receiver has missed records of the agent: records=\d{4}\b/);
  expect(receiver.bodiesOf('steppe')).toContain('flood');
});

test('verifies the receiver and presents a certificate, as the TLS settings say', async () => {
  const ca = await newCa();
  const [own, theirs] = await Promise.all([
    writeTlsFiles(cluster.directory, ca, { role: 'client', hosts: [], ageHours: 0 }),
    writeTlsFiles(cluster.directory, ca, { role: 'server', hosts: [], ageHours: 0 }),
  ]);
  const cas = join(cluster.directory, 'cas');
  mkdirSync(cas);
  copyFileSync(own('ca'), join(cas, 'ca.pem'));
  const receiver = new OtlpReceiver();
  const [cert, key] = [readFileSync(theirs('cert')), readFileSync(theirs('key'))];
  const url = await receiver.start({ tls: { cert, key, ca: ca.certificate, requestCert: true } });
  const start = (settings: string) => embedServer(cluster, `otlp { endpoint = "${url}" ${settings} }`);
  const identity = `cert_file = "${own('cert')}" key_file = "${own('key')}"`;
  const [trust, name] = [`ca_file = "${own('ca')}"`, 'tls_server_name = "server.global.nomad"'];
  for (const settings of [identity, `${trust} ${name}`, `${identity} ${trust} tls_server_name = "other.test"`]) {
    await logged(await start(settings), /failed to export the agent's log/);
  }
  expect(receiver.records).toEqual([]);
  for (const settings of [`${trust} ${name}`, `ca_path = "${cas}" ${name}`, 'tls_skip_verify = true']) {
    const { host } = await start(`${identity} ${settings}`);
    await eventually(() => expect(receiver.records.map(({ resource }) => resource['host.name'])).toContain(host));
  }
});
