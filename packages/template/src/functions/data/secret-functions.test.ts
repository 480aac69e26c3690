import { expect, test } from '@jest/globals';
import type { DataAnswer, DataRequest } from '../../data/data-request.js';
import { renderTemplate } from '../../testing/render.js';

const render = (source: string, value: unknown): string => {
  const read = <R extends DataRequest>(): DataAnswer<R['kind']> => ({ state: 'known', value }) as DataAnswer<R['kind']>;
  return renderTemplate(source, { data: { read } });
};

test.each([
  ['printf "%T %s %q" .n .n .n', 'json.Number 3 "3"'],
  ['print .big " " .f', '12345678901234567000 1.5'],
  ['eq .n "3"', 'true'],
  ['if .zero }}yes{{ end', 'yes'],
  ['add .n.Int64 1', '4'],
  ['len .big', '20'],
  ['sprig_int .n', '3'],
  ['toJSON .o', '{"a":1,"b":1.5}'],
  ['toYAML .o', 'a: 1\nb: 1.5'],
  ['toTOML .o', 'a = 1\nb = 1.5'],
])('numbers in secrets are json.Number: %s', (expression, output) => {
  const data = { n: 3, zero: 0, f: 1.5, big: 12_345_678_901_234_567_000, o: { a: 1, b: 1.5 } };
  expect(render(`{{ with (secret "a").Data }}{{ ${expression} }}{{ end }}`, { data })).toBe(output);
});

test('a secret has the fields of Go', () => {
  const auth = { client_token: 't', accessor: 'a', policies: ['p'], lease_duration: 60, renewable: true };
  expect(render('{{ with secret "a" "b=c" "" }}{{ toJSON . }} {{ .Data.x }} {{ .Warnings }}{{ end }}', { auth })).toBe(
    '{"RequestID":"","LeaseID":"","LeaseDuration":0,"Renewable":false,"Data":null,"Warnings":null,"Auth":{"ClientToken":"t","Accessor":"a","Policies":["p"],"Metadata":null,"LeaseDuration":60,"Renewable":true},"WrapInfo":null} <no value> []',
  );
  expect(render('{{ with secret "a" "b=c" }}something{{ end }}', {})).toBe('');
});

test('the parts of a certificate end with a line break', () => {
  const data = { certificate: 'cert', private_key: 'key', issuing_ca: 'ca', ca_chain: ['ca', 'root'] };
  const source = '{{ with pkiCert "a" }}{{ .Cert }}{{ .Data.Key }}{{ .CA }}{{ index .CAChain 1 }}{{ end }}';
  expect(render(source, { data })).toBe('cert\nkey\nca\nroot\n');
});

test('bytes that JSON would replace are not written to Vault', () => {
  expect(() => render(String.raw`{{ secret "a" "b=\xff" }}`, {})).toThrow('argument 2 is not valid UTF-8');
});
