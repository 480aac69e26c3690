import { UsageError } from './command.js';

/** The first argument. An empty one counts as missing, because it would address another route. @throws UsageError */
export function requireArgument([argument = '']: readonly string[], placeholder: string): string {
  if (argument === '') throw new UsageError(`This command takes one argument: ${placeholder}`);
  return argument;
}
