import { SteppeError } from '../errors/steppe-error.js';
import { isObject } from '../types/is-object.js';

/** Where a value was found. */
export interface Place {
  /** Such as `extension "acme": HealthCheck "disk"`. */
  readonly subject: string;
  /** From the subject to the value, such as `check().ok`. */
  readonly path: string;
}

export function violation({ subject, path }: Place, problem: string, options?: { readonly cause: unknown }): Error {
  const message = `${subject}${path === '' ? '' : `: ${path}`} ${problem}`;
  return new SteppeError({ code: 'CONTRIBUTION_INVALID' }, message, options);
}

export const inside = ({ subject, path }: Place, step: string): Place => ({
  subject,
  path: path === '' || /^[[(]/.test(step) ? path + step : `${path}.${step}`,
});

/** Where a contribution is checked. @param origin - such as `extension "acme"` */
export function placeOf(origin: string, point: string, contribution: unknown): Place {
  const name: unknown = isObject(contribution) ? contribution['name'] : undefined;
  return { subject: `${origin}: ${point}${typeof name === 'string' ? ` "${name}"` : ''}`, path: '' };
}
