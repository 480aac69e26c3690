import { expect, test } from '@jest/globals';
import { exampleRenderRequest } from '../../testing/example-render-request.js';
import { renderSimple } from './render-simple.js';

test('renders an ordinary template, and finds the data that it needs', () => {
  const { content = [] } = renderSimple(exampleRenderRequest('{{ printf "%s-%d" (env "NAME") 1 }}')) ?? {};
  expect(Buffer.from(content).toString()).toBe('web-1');
  expect(renderSimple(exampleRenderRequest('{{ with nomadVar "a" }}{{ .b }}{{ end }}'))?.missing).toHaveLength(1);
});

test.each([
  '{{ printf "%999999s" "a" }}',
  '{{ $format := "%999999s" }}{{ printf $format "a" }}',
  '{{ $s := "ab" }}{{ range 40 }}{{ $s = print $s $s }}{{ end }}',
  '{{ nomadVar "missing" }}{{ range 1000000 }}{{ end }}',
  '{{ define "a" }}{{ template "a" }}{{ end }}{{ template "a" }}',
  '{{ "a" | replaceAll "" "b" }}',
])('%s is not rendered in the calling thread', (source) => {
  expect(renderSimple(exampleRenderRequest(source))).toBeUndefined();
});

test('a delimiter cannot hide the format of printf', () => {
  const delimiters = { left: '{{', right: '"%s"' };
  expect(renderSimple(exampleRenderRequest('{{ "%9999s" | printf "%s"', { delimiters }))).toBeUndefined();
});
