import { describe, expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { bytesFromText } from '../values/bytes.js';
import { renderExpression, renderTemplate } from '../testing/render.js';

describe('results that Nomad gives, too', () => {
  test.each([
    ['printf "%T" (add (parseUint "1") 2)', 'int64'],
    ['printf "%T" (add (parseUint "1") (parseUint "2"))', 'uint64'],
    ['multiply 9223372036854775807 2', '-2'],
    ['divide 0.0 5', '+Inf'],
    ['minimum 1 2.5 | printf "%T %[1]v"', 'int64 1'],
    ['parseFloat "1_000"', '1000'],
    ['parseFloat "nan"', 'NaN'],
    ['toTitle "1st 3.com a3.com don\'t a..b 1a2b ǆa ßa a,5b"', "1St 3.Com A3.com Don't A..B 1A2b ǅa Ssa A,5B"],
    ['toLower "İΣ ΑΣ"', 'iσ ασ'],
    ['indent 2 "a\\n\\nb\\n"', '  a\n\n  b\n'],
    ['trim "é" "éaé"', 'a'],
    ['splitToMap "," "=" " a = 1 ,b=,=c"', 'map[:c a : 1  b:]'],
    ['in (parseJSON "[1,2.5,true]") 1', 'false'],
    ['in (parseJSON "[1,2.5,true]") 2.5', 'true'],
    ['in (parseYAML "[1,2]") 1', 'true'],
    ['containsNotAll (parseJSON `["a","z"]`) (split "," "a,b")', 'true'],
    ['containsAny (parseJSON `["a","z"]`) "zebra"', 'true'],
    ['containsAll (parseJSON "null") "a"', 'true'],
    ['explodeMap (parseJSON `{"a/b":1,"/c/":2,"d//e":3}`) | toJSON', '{"":{"c":{}},"a":{"b":1},"d":{"":{"e":3}}}'],
    [
      'mergeMap (parseJSON `{"a":{"x":1,"n":null}}`) (parseJSON `{"a":{"x":2,"n":5},"b":null}`) | toJSON',
      '{"a":{"n":5,"x":1}}',
    ],
    ['mergeMapWithOverride (parseJSON `{"l":[1]}`) (parseJSON `{"l":[2,3]}`) | toJSON', '{"l":[2,3]}'],
    ['toUnescapedJSONPretty (parseJSON `{"<":["\u2028"]}`)', '{\n  "<": [\n    "\\u2028"\n  ]\n}'],
    ['parseJSON `{"a":[{"b":1},2],"c":null,"d":[],"e":{}}` | toTOML', 'a = [{b = 1.0}, 2.0]\nd = []\n\n[e]'],
    ['timestamp', '2026-12-03T19:05:07Z'],
    ['timestamp "unix"', '1796324707'],
    [
      'timestamp "Monday Jan _2 15:04:05 2006 MST -07:00 Z07:00 .000 .99 PM 3 03 002 __2 06 Janet"',
      'Thursday Dec  3 19:05:07 2026 UTC +00:00 Z .730 .73 PM 7 07 337 337 26 Janet',
    ],
    ['base64Decode "Y\\nQ=="', 'a'],
    ['hmacSHA256Hex "" ""', 'b613679a0814d9ec772f95d778c35fc5ff1697c493715653c6c712144292c5ad'],
  ])('%s', (expression, text) => expect(renderExpression(expression)).toBe(text));
});

describe('errors that Nomad gives, too', () => {
  test.each([
    ['add "x" "y"', 'add: unknown type for "y" (string)'],
    ['modulo 2.5 5', 'modulo: unknown type for %!q(float64=2.5) (float64)'],
    ['modulo 0 5', 'integer divide by zero'],
    ['parseInt "99999999999999999999"', 'value out of range'],
    ['parseUint "+1"', 'invalid syntax'],
    ['loop 1 2 3', 'loop: wrong number of arguments, expected 1 or 2, but got 3'],
    ['loop 1.5', 'loop: bad argument type: float64'],
    ['join "," (parseJSON "[1]")', 'expected []string; got []interface {}'],
    ['base64URLDecode "_-8"', 'illegal base64 data'],
    ['nomadVar "a@x.y.z"', 'nomad.var.get: invalid format: "a@x.y.z"'],
    ['nomadService "a@b@c"', 'nomad.service: invalid format: "a@b@c"'],
    ['service "web" "nope"', 'health.service: invalid filter: "nope"'],
    ['key "a@b@c"', 'kv.get: invalid format: "a@b@c"'],
    ['secret "a" "b"', 'not k=v pair: argument 2'],
    ['split "," "a" | byTag', 'byTag: wrong argument type []string'],
    ['parseYAML "a: 1" | toTOML', 'cannot encode a map with non-string key type'],
  ])('%s', (expression, reason) => expect(() => renderExpression(expression)).toThrow(reason));
});

test('a scratch keeps references to maps', () => {
  const source = '{{ scratch.MapSet "m" "b" 1 }}{{ $m := scratch.Get "m" }}{{ scratch.MapSet "m" "c" 2 }}{{ $m }}';
  expect(renderTemplate(source)).toBe('map[b:1 c:2]');
});

test('a template can write bytes that are not text', () => {
  const bytes = Buffer.from([0, 255, 195, 169, 128, 65]);
  const written = renderExpression(`base64Decode "${bytes.toString('base64')}"`);
  expect(bytesFromText(written)).toEqual(bytes);
  expect(renderExpression(`base64Decode "${bytes.toString('base64')}" | base64Encode`)).toBe(bytes.toString('base64'));
  expect(renderExpression(`base64Decode "${bytes.toString('base64')}" | len`)).toBe('6');
});

test('the node can deny functions, which still exist', () => {
  const deniedFunctions = ['sprig_to*', 'env'];
  expect(renderExpression('sprig_upper "a"', { deniedFunctions })).toBe('A');
  expect(() => renderExpression('sprig_toString 1', { deniedFunctions })).toThrow('function is disabled');
  expect(() => renderExpression('env "A"', { deniedFunctions })).toThrow('function is disabled');
  expect(() => renderExpression('plugin "date"', { deniedFunctions: [] })).toThrow('function is disabled');
});

test('files can have paths of the task instead of the node', () => {
  const read = (path: string, files?: object): string => {
    const paths: string[] = [];
    renderExpression(`file "${path}"`, {
      data: {
        read: (request) => {
          if (request.kind === 'file') paths.push(request.path);
          return { state: 'pending' };
        },
      },
      ...(files === undefined ? {} : { files: { folder: '/data/web', mounts: { '/local': '/data/web/local' } } }),
    });
    return paths.join();
  };
  expect(read('local/a')).toBe('local/a');
  expect(read('local/a', {})).toBe('/data/web/local/a');
  expect(read('/local/a', {})).toBe('/data/web/local/a');
  expect(read('/locals/a', {})).toBe('/locals/a');
});

describe('a template cannot fill the memory', () => {
  test.each([
    ['long texts', '{{ sprig_repeat 9999999999 "ab" }}'],
    ['wide indentation', '{{ indent 99999999 "ab" }}'],
    ['long replacements', '{{ $x := sprig_repeat 100000 "a" }}{{ replaceAll "a" $x $x }}'],
    ['long lists', '{{ loop 9999999999 }}'],
    [
      'lists with many copies of each other',
      `{{ $x := sprig_list 1 }}${'{{ $x = sprig_list $x $x }}'.repeat(60)}{{ toJSON $x }}`,
    ],
    ['the same when they are printed', `{{ $x := sprig_list 1 }}${'{{ $x = sprig_list $x $x }}'.repeat(60)}{{ $x }}`],
    [
      'maps that are merged',
      `{{ $x := sprig_dict }}${'{{ $x = sprig_dict "a" $x "b" $x }}'.repeat(60)}{{ sprig_merge $x (sprig_deepCopy $x) }}`,
    ],
  ])('%s', (_, source) => expect(() => renderTemplate(source)).toThrow('more than'));

  test('a map that contains itself', () => {
    expect(() => renderTemplate('{{ $d := sprig_dict }}{{ sprig_set $d "a" (sprig_list $d) }}')).toThrow(
      'a map cannot contain itself',
    );
  });
});

test('long texts take linear time', () => {
  const render = (expression: string, text: string): string => renderExpression(expression, { env: { T: text } });
  expect(inLinearTime(100_000, (size) => render('sprig_camelcase (env "T") | len', `a${'-'.repeat(size)}`))).toBe(
    '100001',
  );
  inLinearTime(50_000, (size) =>
    expect(() => render('parseFloat (env "T")', '1_'.repeat(size))).toThrow('invalid syntax'),
  );
  inLinearTime(100_000, (size) =>
    expect(() => render('sprig_semverCompare (env "T") "1"', 'a'.repeat(size))).toThrow('improper constraint'),
  );
});
