import type { ApiClient } from '@steppe/api';
import { applyPlan, type AppEvent, type Outcome, type Plan } from '@steppe/apps';
import { checkPlan, planAppChange, type ChangeOf, type FullPlan } from '@steppe/apps/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { buildFailureReport, explainFailure } from '../deploy/failure-report.js';
import { reportEvaluation } from '../eval/report-evaluation.js';
import type { CliIo } from '../shared/cli-io.js';
import { confirm } from '../shared/confirm.js';
import { eventPrinter, warnTo } from './event-printer.js';
import { COMMON_FLAGS, openApp } from './find-app.js';

export const CHANGE_FLAGS = {
  ...COMMON_FLAGS,
  detach: { kind: 'bool', usage: 'do not wait for the rollout, which the servers finish' },
  verbose: { kind: 'bool', usage: 'show every step, evaluation and deployment' },
  'dry-run': { kind: 'bool', usage: 'print the changes, and write nothing to the cluster' },
} as const satisfies FlagTable;

interface Context {
  readonly flags: FlagValues<typeof CHANGE_FLAGS>;
  readonly io: CliIo;
}

/** Changes the app that the flags name. @returns the exit code */
export async function changeApp(change: ChangeOf<never>, { flags, io }: Context): Promise<number> {
  const { client, app } = await openApp(flags, io);
  return runPlan(client, planAppChange(app, change), { flags, io });
}

/** Prints a plan, applies it, and prints the outcome. @returns the exit code */
export async function runPlan(client: ApiClient, planned: FullPlan, { flags, io }: Context): Promise<number> {
  const asks = planned.unconfirmedRevert !== undefined && io.isTerminal && io.isInputTerminal === true;
  const plan = asks ? { ...planned, unconfirmedRevert: undefined } : planned;
  const { app, action, remark } = plan;
  const { detach = false, verbose = false } = flags;
  if (remark !== undefined && action.type === 'release') io.writeOut(`${remark}\n`);
  const printPlan = ({ changes, warnings }: Plan): void => {
    if (changes.length > 0)
      io.writeOut(`Changes to ${app.name}:\n${changes.map((line) => `  ${oneLine(line)}\n`).join('')}`);
    else if (flags['dry-run'] === true || remark === undefined)
      io.writeOut(`No changes to the code, values or settings of ${app.name}.\n`);
    warnings.forEach(warnTo(io));
  };
  printPlan(plan);
  const print = eventPrinter(io, verbose);
  if (flags['dry-run'] === true) {
    await checkPlan({ client, report: print }, plan);
    io.writeOut('This was a dry run, which has written nothing to the cluster.\n');
    return 0;
  }
  if (asks && !(await confirm(io, 'Revert these values too?'))) return 1;
  const interrupt = new AbortController();
  let stopListening: (() => void) | undefined;
  let isSubmitted = false;
  let monitor: Promise<unknown> | undefined;
  const report = (event: AppEvent): void => {
    print(event);
    if (event.type === 'submitted' || (event.type === 'step' && event.state === 'started'))
      stopListening ??= io.onInterrupt(() => interrupt.abort());
    if (event.type !== 'submitted') return;
    isSubmitted = true;
    if (detach || verbose) {
      const isBuilt = action.type === 'release' && action.build !== undefined;
      const options = {
        flags,
        io,
        isDeploying: action.type !== 'stop',
        ...(isBuilt && { success: 'Job registration successful' }),
      };
      // Errors of the monitor are ignored, because the outcome reports any failure that matters.
      monitor = reportEvaluation(client, { EvalID: event.evaluationId }, options).catch(() => undefined);
    } else if (action.type === 'start' || !app.record.Stopped)
      io.writeOut('==> Waiting for the servers, which go on after Ctrl-C\n');
  };
  const onReplan = (next: Plan): void => {
    // Any pre-deploy step of the old plan has ended, so Ctrl-C needs no special handling any more.
    stopListening?.();
    stopListening = undefined;
    io.writeOut('==> Another change came first, so the same build has a new plan\n');
    printPlan(next);
  };
  const { GITHUB_ACTOR, GITLAB_USER_LOGIN, SUDO_USER, USER, USERNAME } = io.environment;
  const author = GITHUB_ACTOR || GITLAB_USER_LOGIN || SUDO_USER || USER || USERNAME;
  const outcome = await applyPlan(client, plan, { onEvent: report, onReplan, detach, author, signal: interrupt.signal })
    .catch((error: unknown): Outcome => {
      if (!interrupt.signal.aborted) throw error;
      if (!isSubmitted)
        return {
          status: 'cancelled',
          message: 'The pre-deploy step goes on, but nothing is rolled out until you deploy again.',
        };
      return {
        status: 'pending',
        message: 'The change is still running on the servers. `steppe app status` shows its outcome.',
      };
    })
    .finally(() => stopListening?.());
  await monitor;
  const code = detach && outcome.status === 'pending' ? 0 : await printOutcome(client, app.name, outcome, io);
  outcome.warnings?.forEach(warnTo(io));
  return code;
}

async function printOutcome(client: ApiClient, name: string, outcome: Outcome, io: CliIo): Promise<number> {
  const { status, message, addresses, privateAddresses = [], deployment, allocation } = outcome;
  const places = addresses === undefined ? '' : addressesText(name, addresses, privateAddresses);
  if (status === 'stored') io.writeOut(`${message}\n`);
  else if (status === 'deployed') io.writeOut(`\n${message}${places === '' ? '\n' : ` ${places}`}`);
  else {
    if (deployment?.Status === 'failed') io.writeError(await buildFailureReport(client, deployment));
    if (allocation !== undefined) io.writeError(`\n${await explainFailure(client, allocation)}`);
    io.writeError(`\n${message}\n${places}`);
    return status === 'unplaced' ? 2 : 1;
  }
  return 0;
}

function addressesText(name: string, urls: readonly string[], closed: readonly string[]): string {
  if (urls.length === 0) return `${name} has no healthy instance.\n`;
  const lines = urls.map(
    (url) => `  ${oneLine(url)}${closed.includes(url) ? " (only from the region's machines)" : ''}\n`,
  );
  const advice =
    closed.length === urls.length
      ? 'To reach it from elsewhere, give it a domain, or deploy with -private-port=false.\n'
      : '';
  return `${name} is running at:\n${lines.join('')}${advice}`;
}
