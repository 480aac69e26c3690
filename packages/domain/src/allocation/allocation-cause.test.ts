import { expect, test } from '@jest/globals';
import { allocationCause, newCrashes, RECOVERY_MS, type CauseSource } from './allocation-cause.js';
import { checkDetails } from './check-events.js';
import { TASK_STATE_WIRE, type TaskEvent, type TaskState } from './task-state.js';

const NOW_MS = 1_000_000;

const event = (type: string, displayMessage = '', details: TaskEvent['details'] = {}): TaskEvent => ({
  type,
  timeMs: NOW_MS,
  message: '',
  displayMessage,
  details,
});
const exit = (code: number, more = {}): TaskEvent =>
  event('Terminated', `Exit Code: ${code}`, { exit_code: `${code}`, ...more });
const STARTED = event('Started');
const RESTARTING = event('Restarting');
const NO_TOKEN = event('Vault', 'Waiting for a Vault token: sealed');
const TOKEN = event('Vault', 'Vault token acquired');
const NO_VOLUME = event('Volume', 'Waiting for CSI volume "db": detaching from node a');
const MOUNTED = event('Volume', 'CSI volumes mounted');
const PROBE_FAILED = event('Plugin became unhealthy', 'Error: offline');
const PROBE_PASSED = event('Plugin became healthy');
const CHECK = checkDetails({ name: 'up', service: 'web', result: 'HTTP 503' }, 1);
const CHECK_TEXT = 'Check "up" of service "web" is not passing: HTTP 503';
const UNHEALTHY = { deploymentStatus: { healthy: false, timestampMs: NOW_MS } };

const stateOf = (events: readonly TaskEvent[], more: Partial<TaskState> = {}): TaskState => ({
  ...TASK_STATE_WIRE.empty,
  startedAtMs: events.includes(STARTED) ? NOW_MS : 0,
  events,
  ...more,
});

const causeOf = (events: readonly TaskEvent[], more: Partial<CauseSource> = {}, nowMs = NOW_MS) =>
  allocationCause(
    {
      clientStatus: 'running',
      clientDescription: '',
      desiredStatus: 'run',
      jobVersion: 1,
      taskStates: { main: stateOf(events) },
      ...more,
    },
    nowMs,
  );

test.each<[string, string, boolean, readonly TaskEvent[]]>([
  ['exit', 'Exit Code: 3', true, [STARTED, exit(3), event('Not Restarting')]],
  ['exit', 'Exit Code: 3', true, [STARTED, exit(3), RESTARTING, STARTED]],
  ['exit', 'Exit Code: 0, but the task must keep running', true, [STARTED, exit(0), RESTARTING]],
  ['oom', 'OOM Killed', true, [STARTED, exit(137, { oom_killed: 'true' })]],
  ['missing', 'Missing: kv.block(a)', false, [event('Template', 'Missing: kv.block(a)')]],
  ['missing', 'Waiting for secret', false, [event('Secret', 'Waiting for secret')]],
  ['missing', NO_TOKEN.displayMessage, false, [NO_TOKEN]],
  ['missing', NO_TOKEN.displayMessage, false, [NO_TOKEN, TOKEN, STARTED, NO_TOKEN]],
  ['missing', NO_VOLUME.displayMessage, false, [NO_VOLUME, TOKEN]],
  ['missing', NO_VOLUME.displayMessage, false, [NO_VOLUME, MOUNTED, STARTED, exit(1), RESTARTING, NO_VOLUME]],
  ['unhealthy', 'The CSI plugin is unhealthy. Error: offline', true, [STARTED, PROBE_PASSED, PROBE_FAILED]],
  [
    'unhealthy',
    'The CSI plugin is unhealthy. Error: offline',
    true,
    [STARTED, PROBE_FAILED, RESTARTING, exit(143), RESTARTING, STARTED],
  ],
  ['setup', 'Vault: failed to derive', false, [NO_TOKEN, event('Killing', 'Vault: failed to derive')]],
  ['template', 'Template failed: x', false, [event('Killing', 'Template failed: x')]],
  ['artifact', '404', false, [event('Failed Artifact Download', '404'), RESTARTING]],
  ['driver', 'no image', false, [event('Driver Failure', 'no image'), RESTARTING, event('Driver', 'Downloading')]],
  ['config', 'a: * b', false, [event('Failed Validation', 'a:\n\t* b\n')]],
  ['setup', 'volumes: no', false, [event('Task hook failed', 'volumes: no'), event('Not Restarting')]],
  ['timeout', 'max_run_duration', true, [STARTED, event('Killing', 'max_run_duration'), exit(143)]],
  ['check', CHECK_TEXT, true, [STARTED, event('Check Failing', '', CHECK), event('Killing'), exit(143)]],
  ['check', CHECK_TEXT, true, [STARTED, event('Restart Signaled', 'healthcheck: x', CHECK), exit(143), RESTARTING]],
])('finds the cause %s: %s', (kind, reason, logsHelp, events) => {
  expect(causeOf(events)).toMatchObject({ kind, task: 'main', reason, logsHelp });
});

test.each<[string, readonly TaskEvent[]]>([
  ['runs', [STARTED]],
  ['succeeds at the second attempt', [STARTED, exit(1), RESTARTING, STARTED, exit(0)]],
  ['is stopped', [STARTED, event('Killing', 'Sent interrupt'), exit(143), event('Killed')]],
  ['is restarted by a user', [STARTED, event('Restart Signaled', 'User'), exit(143), RESTARTING, STARTED]],
  ['has got its data', [event('Template', 'Missing: kv.block(a)'), STARTED]],
  ['has got its Vault token', [NO_TOKEN, TOKEN]],
  ['has got a new Vault token', [STARTED, NO_TOKEN, TOKEN]],
  ['has got its volume', [NO_VOLUME, MOUNTED]],
  ['passes the probe of a plugin again', [STARTED, PROBE_FAILED, PROBE_PASSED]],
  ['survives the failure of a hook', [STARTED, event('Task hook failed', 'api: no')]],
  ['passes its check again', [STARTED, event('Check Failing', '', CHECK), event('Check Passing', '', CHECK)]],
  ['had a failing check in another version', [STARTED, event('Check Failing', '', { ...CHECK, job_version: '0' })]],
])('a task that %s has no cause', (_, events) => {
  expect(causeOf(events)).toBeUndefined();
});

test('a crash no longer counts once the task has run for a while, or is healthy', () => {
  const events = [STARTED, exit(1), RESTARTING, STARTED];
  expect(causeOf(events, {}, NOW_MS + RECOVERY_MS)).toBeUndefined();
  expect(causeOf(events, { deploymentStatus: { healthy: true, timestampMs: NOW_MS } })).toBeUndefined();
});

test('names the task that failed, not its siblings', () => {
  const taskStates = {
    main: stateOf([event('Template', 'Missing: kv.block(a)'), event('Sibling Task Failed')]),
    init: stateOf([STARTED, exit(2)], { failed: true }),
  };
  expect(causeOf([], { taskStates })).toMatchObject({ task: 'init', kind: 'exit' });
});

test('explains allocations that are lost or unhealthy, but not those that were only stopped early', () => {
  expect(causeOf([STARTED], { clientStatus: 'lost' })).toMatchObject({ kind: 'lost', task: '' });
  expect(causeOf([STARTED, event('Alloc Unhealthy', 'Services', CHECK)], UNHEALTHY)?.reason).toBe(CHECK_TEXT);
  expect(causeOf([event('Driver', 'Pulling'), event('Alloc Unhealthy', 'Late')], UNHEALTHY)?.reason).toBe(
    'Late (last event: Pulling)',
  );
  expect(causeOf([STARTED], { ...UNHEALTHY, desiredStatus: 'stop' })).toBeUndefined();
});

test('does not blame a check that has passed since the deadline', () => {
  const events = [STARTED, event('Alloc Unhealthy', 'Late', CHECK), event('Check Passing', '', CHECK)];
  expect(causeOf(events, UNHEALTHY)).toMatchObject({ kind: 'unhealthy', reason: 'Late' });
});

test('a value that went missing while its task ran hides no other cause', () => {
  const missing = event('Template', 'Missing: kv.block(a)');
  const main = stateOf([STARTED, missing]);
  expect(causeOf(main.events)?.kind).toBe('missing');
  expect(causeOf(main.events, UNHEALTHY)?.kind).toBe('unhealthy');
  expect(causeOf([STARTED, event('Check Failing', '', CHECK), missing])?.kind).toBe('check');
  expect(causeOf([STARTED, exit(1), RESTARTING, STARTED, missing])?.kind).toBe('exit');
  expect(causeOf([STARTED, exit(1), RESTARTING, missing])?.kind).toBe('missing');
  expect(causeOf([], { taskStates: { main, side: stateOf([STARTED, exit(1), RESTARTING]) } })?.task).toBe('side');
});

test('bounds the reason', () => {
  expect(causeOf([event('Driver Failure', 'x'.repeat(100_000))])?.reason).toHaveLength(503);
});

test.each([
  ['exit', event('Terminated', 'Exit Code: 1, Exit Message: "SECRET"', { exit_code: '1', exit_message: 'SECRET' })],
  ['artifact', event('Failed Artifact Download', 'failed to download artifact "https://a:SECRET@example.com"')],
  ['template', event('Killing', 'Template failed: cannot parse "SECRET"')],
  ['missing', event('Template', 'Missing: nomad.var.block(SECRET)')],
  ['driver', event('Driver Failure', 'failed to launch command "run --password=SECRET"')],
  ['config', event('Failed Validation', 'SECRET is not a valid option')],
  ['setup', event('Setup Failure', 'SECRET')],
  ['check', event('Restart Signaled', 'healthcheck: check "SECRET" unhealthy')],
  ['unhealthy', event('Plugin became unhealthy', 'Error: SECRET')],
])('the summary of a cause of the kind %s leaves out the output that its reason quotes', (kind, last) => {
  const quoted = expect.stringContaining('SECRET');
  expect(causeOf([last])).toMatchObject({
    kind,
    reason: quoted,
    output: quoted,
    summary: expect.not.stringContaining('SECRET'),
  });
});

const UNWELL = event('Restart Signaled', 'healthcheck: check "up" unhealthy');
const LATER_EXIT = { ...exit(2), timeMs: NOW_MS + 1 };

test.each<[string, readonly TaskEvent[], readonly TaskEvent[], readonly string[]]>([
  ['an exit', [STARTED], [STARTED, exit(1), RESTARTING], ['exit']],
  ['a kill for memory', [STARTED], [STARTED, exit(137, { oom_killed: 'true' })], ['oom']],
  ['a second exit', [exit(1), STARTED], [exit(1), STARTED, LATER_EXIT], ['exit']],
  ['an exit that is known', [STARTED, exit(1)], [STARTED, exit(1), RESTARTING], []],
  ['a clean exit, once it is restarted', [STARTED, exit(0)], [STARTED, exit(0), RESTARTING], ['exit']],
  ['the end of a prestart task', [STARTED], [STARTED, exit(0)], []],
  ['a requested restart', [STARTED], [STARTED, event('Restart Signaled'), exit(143), RESTARTING], []],
  ['a stop whose request has left the list', [event('Killing'), exit(143), STARTED], [exit(143), STARTED], []],
  ['a restart by a health check', [STARTED], [STARTED, UNWELL, exit(143), RESTARTING], ['check']],
])('the crashes in a report on %s', (_, before, after, kinds) => {
  const reportOf = (events: readonly TaskEvent[]) =>
    ({ taskStates: { main: stateOf(events) } }) as unknown as CauseSource;
  expect(newCrashes(reportOf(before), reportOf(after)).map(({ kind }) => kind)).toEqual(kinds);
});
