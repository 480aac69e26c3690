import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { fileURLToPath } from 'node:url';
import { exampleRenderRequest } from '../../testing/example-render-request.js';
import { RenderPool } from './render-pool.js';

const PROGRAM = fileURLToPath(new URL('../../../dist/templates/render/template-renderer.js', import.meta.url));
/** One call that takes minutes, because each match scans the rest of the text. */
const ENDLESS = '{{ regexReplaceAll "a*b|a" "" (sprig_repeat 300000 "a") }}';
const QUICK = '{{ sprig_repeat 2 (env "NAME") }}';

let clock: SimClock;
let pool: RenderPool;
beforeEach(() => {
  clock = new SimClock();
  pool = new RenderPool({ clock, logger: new RecordingLogger(), program: PROGRAM });
});
afterEach(() => pool.stop());

async function render(source: string): Promise<string> {
  const reply = await pool.render(exampleRenderRequest(source), new AbortController().signal);
  return 'error' in reply ? reply.error : Buffer.from(reply.content ?? []).toString();
}

test('ends an idle process, and starts another on demand', async () => {
  expect(await render(QUICK)).toBe('webweb');
  expect(clock.pending).toBe(1);
  await clock.advance(10_000);
  expect(clock.pending).toBe(0);
  expect(await render(QUICK)).toBe('webweb');
});

test('renders other templates beside an endless one, which is killed', async () => {
  await render(QUICK);
  const endless = render(ENDLESS);
  const other = render(QUICK);
  // The time limit of the first, and the delay after which another process starts.
  await eventually(() => expect(clock.pending).toBe(2));
  await clock.advance(100);
  expect(await other).toBe('webweb');
  await clock.advance(10_000);
  expect(await endless).toBe('template takes longer than 10 seconds');
  expect(await render(QUICK)).toBe('webweb');
});

test('renders in the calling thread, with a warning, if the program cannot be loaded', async () => {
  const logger = new RecordingLogger();
  pool = new RenderPool({ clock, logger, program: `${PROGRAM}.missing` });
  expect([await render(QUICK), await render(QUICK)]).toEqual(['webweb', 'webweb']);
  expect(JSON.stringify(logger.lines)).toContain('templates are rendered in the main thread');
  expect(pool.findProblem()).toBeDefined();
});

test('limits dependencies and the length of errors', async () => {
  const many = '{{ range $n := loop 20000 }}{{ nomadVarExists (print $n) }}{{ end }}';
  expect(await render(many)).toBe('template reads more than 5000 variables, services, keys and files');
  expect(await render('{{ parseInt (sprig_repeat 100000 "x") }}')).toHaveLength(2_003);
});
