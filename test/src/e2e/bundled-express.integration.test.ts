import { expect, test } from '@jest/globals';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const bundle = new URL('../../../apps/server/dist/bundle/', import.meta.url).href;

const PROGRAM = `
import { createRequire } from 'node:module';

const entry = new URL('index.mjs', '${bundle}');
const { createServerAgent, defaultAgentConfig, resolveAddresses, withSettings } = await import(entry);
const require = createRequire('${bundle}');
const loaded = () => ['express', 'iconv-lite', 'mime-types'].filter((name) => require.resolve('./' + name + '.cjs') in require.cache);
const settings = { bindAddr: '127.0.0.1', logLevel: 'off', server: { enabled: true, bootstrapExpect: 1 } };
const base = { ...withSettings(defaultAgentConfig(), settings), devMode: true, ports: { http: 0, rpc: 0, serf: 0 } };
const agent = createServerAgent({ config: resolveAddresses(base, () => []) });
await agent.start();
const atStart = loaded();
agent.app.post('/echo', require('./express.cjs').text(), (request, response) => response.type('csv').send(request.body));
const reply = await fetch('http://127.0.0.1:' + agent.httpAddresses[0].port + '/echo', {
  method: 'POST',
  headers: { 'Content-Type': 'text/plain; charset=windows-1252' },
  body: Buffer.from([0x80]),
});
console.log(JSON.stringify({ atStart, type: reply.headers.get('content-type'), text: await reply.text() }));
await agent.stop();
`;

test('the built server loads Express at its start, and its tables of encodings and media types on first use', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', PROGRAM]);
  expect(JSON.parse(stdout)).toEqual({ atStart: ['express'], type: 'text/csv; charset=utf-8', text: '€' });
});
