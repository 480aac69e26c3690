import type { IngressSettings, NewSettings } from '#ingress-job';
import { listProgram, sendProgram } from '../built-in/program-files.js';
import type { Session } from '../events.js';
import { takeOverStorage } from './ingress-volume.js';

const CONTROLLER = { packageName: '@steppe/apps', name: 'ingress-controller', from: import.meta.url };

interface Predecessor {
  readonly earlier: IngressSettings | undefined;
  /** The allocation that serves now. */
  readonly running: { readonly ID: string } | undefined;
  readonly isMove: boolean;
}

/** Uploads today's controller, and stores for it the account and certificates of a Traefik whose file it could not read. */
export async function provideController(
  session: Session,
  { earlier, running, isMove }: Predecessor,
): Promise<NewSettings['controller']> {
  const before = earlier?.controller;
  let files;
  try {
    files = listProgram(CONTROLLER, ['@steppe/ingress']);
  } catch (error) {
    // A bundle without the program can still change an ingress that has a safe one.
    if (before?.isIssuer === true) return before;
    throw error;
  }
  const program = await sendProgram(session.client, files, 'controller');
  if (earlier !== undefined && running !== undefined && (before === undefined || (isMove && before.isIssuer !== true)))
    await takeOverStorage(session, running.ID, earlier);
  return { ...program, isIssuer: true };
}
