import type { DownloadRequest } from '../download/download-request.js';
import { placeDownload } from '../files/place-files.js';
import { download } from '../program/download.js';

/** Does the work of the program and that of the agent in one process. */
export async function downloadAndPlace(request: DownloadRequest): Promise<void> {
  const staged = await download(request);
  if (staged !== undefined) await placeDownload(staged, request);
}
