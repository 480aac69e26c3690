import type { ApiResponse, RequestParameters } from '@steppe/api';
import { client } from './client.js';

/** Reads content that is not JSON. */
export const readText = async (path: string, parameters: RequestParameters): Promise<string> =>
  readBody(await client.download(path, parameters));

export async function readBody({ body }: ApiResponse): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const chunk of body) text += decoder.decode(chunk, { stream: true });
  return text + decoder.decode();
}
