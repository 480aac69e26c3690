import { apiError } from '../errors/api-error.js';
import { bodyText, parseFirstValue } from './body.js';

/** Parses a request body as JSON for further decoding. @throws BODY_EMPTY, BODY_INVALID */
export function jsonBody(body: Buffer): unknown {
  const text = bodyText(body);
  if (text === '') throw apiError('BODY_EMPTY');
  return parseFirstValue(text);
}
