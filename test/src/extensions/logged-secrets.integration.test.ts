import { afterAll, expect, test } from '@jest/globals';
import { eventually, MockServer } from '@steppe/testing';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { Cluster } from '../kit/cluster.js';

const EXTENSION = `import { ExpressContribution } from '@steppe/agent/di';
import { ContainerModule } from 'inversify';
export default ({ logger }) => new ContainerModule(({ bind }) => {
  const trace = (req, res, next) => {
    logger.info('traced', { req, res, headers: req.headers, token: { SecretID: req.get('x-nomad-token') } });
    logger.with({ part: 'spread' }).info('traced', req);
    next();
  };
  bind(ExpressContribution).toConstantValue({ order: -1, mount: (app) => void app.use('/v1/jobs', trace) });
});`;

let exported = '';
const receiver = await MockServer.start((request, response) => {
  void buffer(request).then((body) => {
    exported += (request.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body).toString();
    return response.end();
  });
});
const cluster = new Cluster();
afterAll(async () => {
  await cluster.stop();
  await receiver.close();
});

test('no output of an agent has the token of a logged request, and positions are those of the sources', async () => {
  const [file, ring] = ['agent.log', 'ring'].map((name) => join(cluster.directory, name)) as [string, string];
  const config = `acl { enabled = true }
    log_file = "${file}"
    log_include_location = true
    log_ring { path = "${ring}" }
    otlp { endpoint = "${receiver.url}" }
    extension "acme" { module = "${cluster.write('acme.mjs', EXTENSION)}" }`;
  const agent = cluster.add({ isDev: true, config });
  await agent.start();
  await agent.bootstrapAcl();
  await agent.json('/v1/jobs');
  const stream = (await agent.request('/v1/agent/monitor?tail=1000&follow=false&plain=true')).text;
  const outputs = await eventually(() => {
    const stored = readdirSync(ring).map((name) => readFileSync(join(ring, name), 'utf8'));
    const all = [stream, agent.program.output, readFileSync(file, 'utf8'), stored.join(''), exported];
    for (const output of all) expect(output).toContain('spread');
    return all;
  });
  for (const output of outputs) expect(output).not.toContain(agent.token);
  expect(agent.program.output).toMatch(/acme\.mjs:6: extension\.acme: traced: part=spread method=GET url=\/v1\/jobs /);
  expect(agent.program.output).toMatch(/\[INFO\] {2}[\w-]+\/[\w-]+\.ts:\d+: nomad/);
});
