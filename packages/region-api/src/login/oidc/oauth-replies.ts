import { decodeValue, JSON_OBJECT, lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Claims } from '@steppe/region/internal';
import * as v from 'valibot';
import { quoted } from '../errors.js';
import type { ProviderReply } from '../provider/provider-request.js';

/** Long enough to be a credential in any encoding. */
const OPAQUE_TEXT = /[\w+/=%.~-]{32,}/g;
/** Replacing shorter ones would only garble the text. */
const MIN_SECRET_LENGTH = 4;

const TOKEN = v.pipe(v.string(), v.nonEmpty());
/** Providers deviate from the standard in the other fields, which a login does not need. */
const TOKENS = v.object({ access_token: TOKEN, id_token: TOKEN });
const ERROR = v.object({ error: lenient.text, error_description: lenient.text });

type Tokens = v.InferOutput<typeof TOKENS>;

/** Leaves `-_.~` as they are, like Nomad, because some providers do not decode Basic authentication. */
export const formEncoded = (text: string): string =>
  new URLSearchParams({ '': text }).toString().slice(1).replaceAll('%7E', '~').replaceAll('*', '%2A');

export const textOf = ({ body }: ProviderReply): string => new TextDecoder().decode(body).trim();

/** Whether a token endpoint may have refused the way in which the client authenticated, rather than the code. */
export function isClientRefused(reply: ProviderReply): boolean {
  const { error } = decodeValue(ERROR, fieldsOf(reply) ?? {});
  return error === '' ? [400, 401, 403].includes(reply.status) : error !== 'invalid_grant';
}

/** @param secrets - as for {@link decodeReply} */
export const decodeTokens = (reply: ProviderReply, secrets: readonly string[]): Tokens =>
  decodeValue(TOKENS, decodeReply(reply, secrets), { describe: ([key]) => `the response has no valid "${key}"` });

/**
 * The fields of a successful reply.
 * @param secrets - removed from the errors of the provider, which may repeat a request
 */
export function decodeReply(reply: ProviderReply, secrets: readonly string[]): Claims {
  const { status, headers } = reply;
  const fields = fieldsOf(reply);
  const { error, error_description: description } = decodeValue(ERROR, fields ?? {});
  if (status < 300 && error === '') {
    if (fields === undefined) throw new Error('the response is not JSON');
    return fields;
  }
  const said = [error, description].filter((part) => part !== '').join(': ') || (headers['www-authenticate'] ?? '');
  const reason = said === '' ? '' : `: ${quoted(redact(said, secrets))}`;
  throw new Error(`the provider responded with the status ${status}${reason}`);
}

/** Early versions of OAuth 2 replied with a form, and some providers still do. */
function fieldsOf(reply: ProviderReply): Claims | undefined {
  const text = textOf(reply);
  const isForm = /^(?:application\/x-www-form-urlencoded|text\/plain)/i.test(reply.headers['content-type'] ?? '');
  return tryDecodeJson(JSON_OBJECT, text) ?? (isForm ? Object.fromEntries(new URLSearchParams(text)) : undefined);
}

const redact = (text: string, secrets: readonly string[]): string =>
  secrets
    .flatMap((secret) => (secret.length < MIN_SECRET_LENGTH ? [] : [secret, formEncoded(secret)]))
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text)
    .replace(OPAQUE_TEXT, '***');
