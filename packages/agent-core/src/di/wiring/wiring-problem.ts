/** An error whose message already begins with the module that caused it. */
export class WiringProblem extends Error {}

export const ASYNC_ADVICE =
  'services are created synchronously; wait in the function of an extension, or in start() of a Startable';

export const RENAME_ADVICE = 'Rename what you have added; see docs/extending/names.md';

/** @throws WiringProblem if the value is a promise */
export function refusePromise(value: unknown, message: string): void {
  if (typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then !== 'function') return;
  // Nothing else will handle its rejection, which would end the process.
  Promise.resolve(value).catch(() => undefined);
  throw new WiringProblem(message);
}
