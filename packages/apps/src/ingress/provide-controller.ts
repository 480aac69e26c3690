import type { IngressSettings, NewSettings } from '#ingress-job';
import { listProgram, sendProgram } from '../built-in/program-files.js';
import type { Session } from '../events.js';
import { takeOverStorage } from './take-over-storage.js';

const CONTROLLER = { packageName: '@steppe/apps', name: 'ingress-controller', from: import.meta.url };

interface Predecessor {
  readonly earlier: IngressSettings | undefined;
  /** The allocation that serves now. */
  readonly running: { readonly ID: string } | undefined;
  readonly isMove: boolean;
}

/**
 * Uploads the controller of this release. If that will be unable to read the file of the earlier Traefik, this also
 * stores the account and the certificates from that file.
 */
export async function provideController(
  session: Session,
  { earlier, running, isMove }: Predecessor,
): Promise<NewSettings['controller']> {
  const before = earlier?.controller;
  let files;
  try {
    files = listProgram(CONTROLLER, ['@steppe/ingress']);
  } catch (error) {
    // A bundle that lacks the controller's program can still change an ingress that has a safe controller.
    if (before?.isIssuer === true) return before;
    throw error;
  }
  const program = await sendProgram(session.client, files, 'controller');
  const cannotReadStorage = before === undefined || (isMove && before.isIssuer !== true);
  if (cannotReadStorage && earlier !== undefined && running !== undefined)
    await takeOverStorage(session, running.ID, earlier);
  return { ...program, isIssuer: true, countsRequests: true };
}
