import { SteppeError } from '../errors/steppe-error.js';
import { isObject } from '../types/is-object.js';

/** Reports a mistake that does not stop the work. @param key - the same for repetitions of the mistake */
export type Tolerate = (message: string, key: string) => void;

/** Where a value was found. */
export interface Place {
  /** Such as `extension "acme": HealthCheck "disk"`. */
  readonly subject: string;
  /** From the subject to the value, such as `check().ok`. */
  readonly path: string;
  /** Absent in strict mode, in which every mistake is an error. */
  readonly tolerate?: Tolerate | undefined;
  /** Decides what stands in for a value of the wrong kind. A contribution counts as a result. Default: a required member. */
  readonly role?: 'optional' | 'result';
}

/** Paths may contain the keys of data, so there can be any number of different mistakes. */
const MAX_REPORTS = 100;

const messageOf = ({ subject, path }: Place, problem: string): string =>
  `${subject}${path === '' ? '' : `: ${path}`} ${problem}`;

export const violation = (at: Place, problem: string, options?: { readonly cause: unknown }): Error =>
  new SteppeError({ code: 'CONTRIBUTION_INVALID' }, messageOf(at, problem), options);

/**
 * Reports a mistake.
 * @param detail - continues the path, without making it another mistake
 * @throws CONTRIBUTION_INVALID in strict mode
 */
export function mistake(at: Place, problem: string, detail = ''): void {
  const exact = { ...at, path: at.path + detail };
  if (at.tolerate === undefined) throw violation(exact, problem);
  const key = messageOf(at, detail === '' ? problem : '').replaceAll(/\[\d+\]/g, '[]');
  at.tolerate(messageOf(exact, problem), key);
}

export const inside = ({ subject, path, tolerate }: Place, step: string): Place => ({
  subject,
  path: path === '' || /^[[(]/.test(step) ? path + step : `${path}.${step}`,
  tolerate,
});

export const strictly = (at: Place): Place => ({ ...at, tolerate: undefined });

/** Where a contribution is checked. @param origin - such as `extension "acme"` */
export function placeOf(origin: string, point: string, contribution: unknown, tolerate?: Tolerate): Place {
  const name: unknown = isObject(contribution) ? contribution['name'] : undefined;
  return {
    subject: `${origin}: ${point}${typeof name === 'string' ? ` "${name}"` : ''}`,
    path: '',
    tolerate,
    role: 'result',
  };
}

/** The member with which a view tells its place to a service that has further checks. */
export const PLACE: symbol = Symbol.for('@steppe/values/Place');

/** Passes on each mistake only once. */
export function onceEach(report: (message: string) => void): Tolerate {
  const reported = new Set<string>();
  return (message, key) => {
    if (reported.has(key) || reported.size >= MAX_REPORTS) return;
    reported.add(key);
    report(message);
  };
}
