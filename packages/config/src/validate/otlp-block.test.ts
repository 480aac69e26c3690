import { expect, test } from '@jest/globals';
import { inspect } from 'node:util';
import { loadText } from '../testing/load.js';
import { encodeAgentConfig } from '../wire/encode-agent-config.js';
import { otlpWarnings } from './otlp-block.js';

const ENDPOINT = 'endpoint = "http://collector:4318"';

test.each([
  ['endpoint = "collector:4318"', 'otlp.endpoint must be a URL with http or https'],
  ['endpoint = "https://me:hunter2@collector"', 'otlp.endpoint must have no credentials'],
  [`${ENDPOINT} cert_file = "/cert.pem"`, 'otlp.cert_file and otlp.key_file must be set together'],
  [`${ENDPOINT} header "Bearer hunter2" { value = "x" }`, 'otlp.header needs the name of an HTTP header'],
  [`${ENDPOINT} header "content-type" { value = "x" }`, 'otlp.header "content-type" is set by the agent'],
  [`${ENDPOINT} header "X-Key" { value = "hunter2\\n" }`, 'otlp.header "X-Key" needs a value of printable ASCII'],
  [`${ENDPOINT} header "X-Key" {}`, 'otlp.header "X-Key" needs a value'],
])('%s is refused', (text, message) => {
  expect(() => loadText(`otlp { ${text} }`)).toThrow(message);
  expect(() => loadText(`otlp { ${text} }`)).not.toThrow('hunter2');
});

test.each([
  ['', []],
  [ENDPOINT, []],
  ['task_logs = false', ['no effect without an endpoint']],
  [`${ENDPOINT} ca_file = "/ca.pem" ca_path = "/cas"`, ['plain text', 'otlp.ca_path has no effect']],
  [`${ENDPOINT} task_logs = false agent_log_level = "OFF"`, ['neither task logs nor its own']],
])('the warnings of "%s"', (text, warnings) => {
  expect(otlpWarnings(loadText(`otlp { ${text} }`).config)).toEqual(
    warnings.map((warning) => expect.stringContaining(warning)),
  );
});

test('the values of headers are secrets', () => {
  const { config } = loadText(`otlp { ${ENDPOINT} header "X-Key" { value = "hunter2" } }`);
  expect(config.otlp?.header?.[0]?.value.reveal()).toBe('hunter2');
  const shown = [config, encodeAgentConfig(config, { version: '', metadata: '' })];
  expect(JSON.stringify(config.otlp) + inspect(shown, { depth: null })).not.toContain('hunter2');
});
