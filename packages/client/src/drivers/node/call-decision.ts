import { types } from 'node:util';
import type { CallObserver } from './call-observer.js';
import { hasServer, hasStopHandler, isServed, type TaskFunction } from './default-export.js';
import { readsContext, type ProgramTraits } from './program-source.js';

export interface CallDecisionDeps {
  readonly program: ProgramTraits;
  readonly observer: CallObserver | undefined;
  /** Leaves a task event. */
  readonly note: (text: string) => void;
}

/** How long a module that names its function may stay busy before its source is asked whether a call can still come. */
const GRACE_MS = 1_000;
const REMEDY = 'Set run = "function" to have it called, or run = "program" to leave it to the module';
const HANDLER = /^[^(]{0,200}\(\s*_?(?:req|request|_)\s*,\s*_?(?:res|response|reply)\b/;

const describe = (name: string): string =>
  `the default function${['', 'default'].includes(name) ? '' : ` ${name.slice(0, 60)}`}`;

export const refusalOf = (name: string, reason: string): string =>
  `The node driver does not call ${describe(name)}, because ${reason}. ${REMEDY}`;

/**
 * Whether the driver calls a default function although the job does not say. A note explains each refusal. Jobs depend on every
 * case of this rule, so it must not change: `run` is the way to another result.
 */
export async function shouldCall(main: TaskFunction, deps: CallDecisionDeps): Promise<boolean> {
  const { program, observer, note } = deps;
  const named = describe(main.name);
  const skip = (reason: string): false => {
    note(refusalOf(main.name, reason));
    return false;
  };
  const hasRun = (): boolean => {
    const seen = observer?.hasRun(main);
    if (seen === undefined) return program.callsExport;
    return seen === 'yes' || (seen === 'perhaps' && program.namesExport);
  };
  if (hasRun()) return skip('the module has called it');
  if (program.checksMainModule) return skip('the module checks whether it is the main module, which it is');
  if (isServed(main) || HANDLER.test(String(main))) return skip('it is a request handler');
  if (types.isGeneratorFunction(main)) {
    note(`The node driver does not run ${named}, because it is a generator. Export a function that iterates over it`);
    return false;
  }
  const takesContext = readsContext(String(main));
  if (!takesContext && program.usesExport) return skip('the module uses it, and it reads no context');
  if (!takesContext && main.length > 1 && !program.onlyDefines)
    return skip('the module does work of its own, and the function has several parameters');
  if (program.namesExport) {
    const onExit = (): void => void skip(hasRun() ? 'the module has called it' : 'the module has ended the process');
    process.once('exit', onExit);
    let isIdle = await whenIdle(GRACE_MS);
    process.off('exit', onExit);
    if (hasRun()) return skip('the module has called it');
    if (!isIdle && program.mayCallLater) {
      skip('the module is still busy, and may call it itself');
      // A service runs out of work when it is stopped, which is no time to start more.
      isIdle = !isService() && (await whenIdle());
      if (!isIdle || isService() || hasRun()) return false;
    }
    if (Number(process.exitCode ?? 0) !== 0) return skip('the module has failed');
  }
  if (program.usesExport || main.length > 1 || (program.namesExport && !takesContext))
    note(`The node driver calls ${named}, because the module has not called it. Set run = "program" to prevent that`);
  return true;
}

const isService = (): boolean => hasServer() || hasStopHandler();

/** Resolves with true when the program has nothing left to do, or with false after the time. */
const whenIdle = (timeoutMs?: number): Promise<boolean> =>
  new Promise((resolve) => {
    const finish = (isIdle: boolean): void => {
      clearTimeout(timer);
      process.off('beforeExit', onIdle);
      resolve(isIdle);
    };
    const onIdle = (): void => finish(true);
    const timer = timeoutMs === undefined ? undefined : setTimeout(() => finish(false), timeoutMs).unref();
    process.once('beforeExit', onIdle);
  });
