import { encodeJson } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineCommand, UsageError } from '../shared/command.js';

/** Candidate locations of the records: the user may give the data directory, the client directory, or their own. */
const PLACES = ['client/allocs', 'allocs', '.'];
const SUFFIX = '.json';

/** Reads the files of an agent, which need not be running. */
export const clientState = defineCommand({
  flags: {},
  takes: '<data directory>',
  help: 'Prints what a client agent has stored about its allocations and tasks, as JSON.',
  run: ({ args, io }) => {
    const [directory] = args;
    if (directory === undefined) throw new UsageError('This command takes one argument: <data directory>');
    const paths = listRecords(directory);
    const records = paths.flatMap((path): readonly unknown[] => {
      try {
        return [JSON.parse(readFileSync(path, 'utf8'))];
      } catch (error) {
        io.writeError(
          `Error reading ${path}: ${error instanceof SyntaxError ? 'it is not JSON' : fileProblem(path, error)}\n`,
        );
        return [];
      }
    });
    io.writeOut(encodeJson(records, { pretty: true }));
    return Promise.resolve(records.length === paths.length ? 0 : 1);
  },
});

/** @throws an `Error` naming the directory if it is not one of a client */
export function listRecords(directory: string): readonly string[] {
  const problems: unknown[] = [];
  for (const place of PLACES) {
    const path = join(directory, place);
    try {
      const files = readdirSync(path).filter((name) => name.endsWith(SUFFIX));
      return files.map((name) => join(path, name));
    } catch (error) {
      problems.push(error);
    }
  }
  throw new Error(`Error reading the client state in ${directory}: ${fileProblem(directory, problems[0])}`);
}
