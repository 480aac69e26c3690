// Downloads one artifact in a separate process. Reads one line with a `DownloadRequest` from stdin, and kills its
// process group when the agent closes stdin.
import { mkdtempSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { DownloadReply, DownloadRequest } from '../download/download-request.js';
import { download } from './download.js';

async function reply(line: string): Promise<DownloadReply> {
  try {
    const request = JSON.parse(line) as DownloadRequest;
    const directory = mkdtempSync(join(request.temporaryFolder, 'download-'));
    const cleanUp = (): void => rmSync(directory, { recursive: true, force: true });
    process.once('exit', cleanUp);
    const staged = await download({ ...request, temporaryFolder: directory });
    if (staged === undefined) return {};
    // The agent takes the files, and removes the rest.
    process.off('exit', cleanUp);
    return { staged: [basename(directory), ...staged] };
  } catch (error) {
    return { problem: (error as Error).message };
  }
}

process.title = process.argv[2] ?? 'steppe-download';
process.once('SIGTERM', () => process.exit(1));
createInterface({ input: process.stdin })
  .once('line', (line) => {
    void reply(line).then((result) => process.stdout.write(JSON.stringify(result), () => process.exit(0)));
  })
  // The agent has made this process the leader of its group.
  .once('close', () => process.kill(-process.pid, 'SIGTERM'));
