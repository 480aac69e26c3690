import type { RequestParameters } from '@steppe/api';
import { client } from './client.js';

/** Downloads a response as a file. A plain link could not carry the token. */
export async function saveFile(name: string, path: string, parameters: RequestParameters): Promise<void> {
  const { body } = await client.download(path, parameters);
  const parts: BlobPart[] = [];
  for await (const part of body) parts.push(part as Uint8Array<ArrayBuffer>);
  const address = URL.createObjectURL(new Blob(parts));
  const link = document.createElement('a');
  link.href = address;
  link.download = name;
  link.click();
  URL.revokeObjectURL(address);
}
