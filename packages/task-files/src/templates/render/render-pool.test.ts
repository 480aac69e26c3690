import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { exampleRenderRequest } from '../../testing/example-render-request.js';
import { RenderPool } from './render-pool.js';
import { renderSimple } from './render-simple.js';

/** One call that takes minutes. */
const ENDLESS = '{{ regexMatch "(a|b)*a(a|b){900}c" (sprig_repeat 30000000 "ab") }}';
const NOT_SIMPLE = '{{ sprig_repeat 2 (env "NAME") }}';

let clock: SimClock;
let pool: RenderPool;
beforeEach(() => {
  clock = new SimClock();
  pool = new RenderPool({ clock, logger: new RecordingLogger() });
});
afterEach(() => pool.stop());

async function render(source: string): Promise<string> {
  const reply = await pool.render(exampleRenderRequest(source), new AbortController().signal);
  return 'error' in reply ? reply.error : Buffer.from(reply.content ?? []).toString();
}

test('renders simple templates without a process, and ends an idle process', async () => {
  expect(await render('{{ printf "%s-%d" (env "NAME") 1 }}')).toBe('web-1');
  expect(clock.pending).toBe(0);
  expect(await render(NOT_SIMPLE)).toBe('webweb');
  expect(clock.pending).toBe(1);
  await clock.advance(10_000);
  expect(clock.pending).toBe(0);
  expect(await render(NOT_SIMPLE)).toBe('webweb');
});

test('renders other templates beside an endless one, which is killed', async () => {
  await render(NOT_SIMPLE);
  const endless = render(ENDLESS);
  const other = render(NOT_SIMPLE);
  // The time limit of the first, and the delay after which another process starts.
  await eventually(10_000, () => expect(clock.pending).toBe(2));
  await clock.advance(100);
  expect(await other).toBe('webweb');
  await clock.advance(10_000);
  expect(await endless).toBe('template takes longer than 10 seconds');
  expect(await render(NOT_SIMPLE)).toBe('webweb');
});

test('limits dependencies and the length of errors', async () => {
  const many = '{{ range $n := loop 20000 }}{{ nomadVarExists (print $n) }}{{ end }}';
  expect(await render(many)).toBe('template reads more than 5000 variables, services, keys and files');
  expect(await render('{{ parseInt (sprig_repeat 100000 "x") }}')).toHaveLength(2_003);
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
