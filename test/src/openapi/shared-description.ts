// An agent spends a quarter of a second on describing its API, and a run starts a thousand agents. So all test files of a run
// share one description, and ask an agent for its own only about a response that the shared one does not accept.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { version } from '../workspace/version.js';
import { DescribedResponses, type DescribedApi } from './described-responses.js';

const FILE = fileURLToPath(new URL('../../.cache/description.json', import.meta.url));
const RUN = process.env['JEST_RUN_ID'];

let shared: DescribedResponses | undefined;

export function readSharedDescription(): DescribedResponses | undefined {
  if (shared !== undefined || !existsSync(FILE)) return shared;
  const text = readFileSync(FILE, 'utf8');
  const heading = `${RUN}\n`;
  if (text.startsWith(heading)) shared = new DescribedResponses(JSON.parse(text.slice(heading.length)) as DescribedApi);
  return shared;
}

/** Keeps the first description of a server of this version. */
export function shareDescription(api: DescribedApi): void {
  if (api.info?.version !== version || api.paths['/v1/jobs'] === undefined) return;
  if (readSharedDescription() !== undefined) return;
  mkdirSync(dirname(FILE), { recursive: true });
  const unfinished = `${FILE}.${randomUUID()}`;
  writeFileSync(unfinished, `${RUN}\n${JSON.stringify(api)}`);
  renameSync(unfinished, FILE);
}
