import { UnexpectedResponse } from '../errors.js';

const isAboutObject = (code: string): boolean => /^(?:JOIN_TOKEN|NODE|SERVER|REGION)_/.test(code);

/**
 * Sends a request to a route that Nomad lacks, and turns a 404 into an error that names the missing feature.
 * @param feature - its name in that error, such as `join tokens`
 */
export async function sendSteppeOnly<T>(feature: string, send: () => Promise<T>): Promise<T> {
  try {
    return await send();
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 404 || isAboutObject(error.code)) throw error;
    throw new Error(`The agent or its leader does not support ${feature}: ${error.message}`, { cause: error });
  }
}
