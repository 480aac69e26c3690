import { fillJob, parseJobFile, type JobDocument } from '@steppe/domain';
import { jobSizeProblem } from '@steppe/domain/internal';
import { encodeJson } from '@steppe/values';
import type { ParseAnswer, ParseRequest } from './parser-messages.js';

/**
 * Parses a job file sent to a server: it cannot read files or the environment, and values for undeclared variables are
 * allowed.
 */
export function parseJobSource({ source, variables, isFilled, isPretty }: ParseRequest): ParseAnswer {
  const files = variables === '' ? [] : [{ name: 'input.hcl', text: variables }];
  const { job, error } = parseJobFile(source, { variables: { files, isStrict: false } });
  if (job === undefined) return { problem: error };
  const problem = jobSizeProblem(job);
  if (problem !== undefined) return { problem };
  return { json: encodeJson(isFilled ? fillJob(job as JobDocument) : job, { pretty: isPretty }) };
}
