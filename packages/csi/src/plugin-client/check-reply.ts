import * as v from 'valibot';
import { CsiCallError } from './call-error.js';

/** Applies the limits of the servers, so that an error names the plugin as the cause. */
export function checkReply<T>(method: string, schema: v.GenericSchema<unknown, T>, reply: unknown): T {
  const result = v.safeParse(schema, reply, { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw invalidReply(method, `${v.getDotPath(issue)?.slice(0, 100)}: ${issue.message}`);
}

export const invalidReply = (method: string, problem: string): CsiCallError =>
  new CsiCallError(method, { code: 'INTERNAL', message: `the plugin's reply is invalid: ${problem}` });
