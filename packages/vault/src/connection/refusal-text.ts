import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import { REDACTION_MARK, redactValues } from '@steppe/runtime/internal';
import * as v from 'valibot';
import type { VaultRequest } from './vault-api.js';
import { VaultRefusal } from './vault-api.js';

const MAX_ERRORS = 5;
const MAX_ERROR_LENGTH = 500;
/** Longer errors are dropped: cutting one before it is redacted could leave the start of a secret. */
const MAX_SEARCHED_LENGTH = 65_536;
/** Tokens of Vault, and JWTs. */
const TOKEN = /\bhv[sbr]\.[\w.-]{20,}|\beyJ[\w.-]{20,}/g;

const ERRORS = lenient.list(v.pipe(v.string(), v.maxLength(MAX_SEARCHED_LENGTH)));

interface ErrorResponse {
  /** Without credentials. */
  readonly url: string;
  readonly status: number;
  readonly errors: unknown;
}

/** The error for a response with an error status, with the message that Vault's own client gives. */
export function refusalOf(request: VaultRequest, { url, status, errors }: ErrorResponse): VaultRefusal {
  const reasons = decodeValue(ERRORS, errors)
    .slice(0, MAX_ERRORS)
    .map((error) => oneLine(withoutSecrets(error, request)).slice(0, MAX_ERROR_LENGTH));
  const list = reasons.map((reason) => `* ${reason}`).join('\n');
  const message = `Error making API request.\n\nURL: ${request.method} ${url}\nCode: ${status}. Errors:\n\n${list}`;
  const summary = `Vault responded with status ${status}${reasons.length === 0 ? '' : `: ${reasons.join('; ')}`}`;
  return new VaultRefusal(status, message.trimEnd(), summary);
}

export const oneLine = (text: string): string => text.replace(/[\s\p{Cc}]+/gu, ' ').trim();

function withoutSecrets(text: string, { token = '', body = {}, publicKeys = [] }: VaultRequest): string {
  const values = Object.entries(body).flatMap(([key, value]) => (publicKeys.includes(key) ? [] : textsIn(value)));
  // Vault quotes values in some of its errors.
  return redactValues(text, [token, ...values]).replaceAll(TOKEN, REDACTION_MARK);
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
