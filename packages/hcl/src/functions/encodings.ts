import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { decodeBase64 } from '@steppe/values';
import { ANY, TEXT } from '../values/type.js';
import { NULL, text } from '../values/value.js';
import { stringArgument, textWithin } from './arguments.js';
import { parseCsv } from './csv.js';
import { FunctionError, type HclFunction } from './hcl-function.js';
import { jsonText } from './json-text.js';
import { parseJson } from './json-value.js';
import { parseYaml } from './yaml-value.js';
import { yamlText } from './yaml-text.js';

/** A function that converts one string into another. */
const encoding = (work: (value: string) => string): HclFunction => ({
  parameters: [{ name: 'str', type: TEXT }],
  returns: TEXT,
  call: ([str], { budget }) => textWithin(budget, work(stringArgument(str))),
});

const hash = (algorithm: string): HclFunction => encoding((value) => createHash(algorithm).update(value).digest('hex'));

export const ENCODING_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  jsonencode: {
    parameters: [{ name: 'val', type: ANY, allowsNull: true }],
    returns: TEXT,
    call: ([value], { budget }) => text(jsonText(value ?? NULL, budget)),
  },
  jsondecode: {
    parameters: [{ name: 'str', type: TEXT }],
    call: ([str], { budget }) => parseJson(stringArgument(str), budget),
  },
  yamlencode: {
    parameters: [{ name: 'value', type: ANY, allowsNull: true }],
    returns: TEXT,
    call: ([value], { budget }) => text(yamlText(value ?? NULL, budget)),
  },
  yamldecode: {
    parameters: [{ name: 'src', type: TEXT }],
    call: ([source], { budget }) => parseYaml(stringArgument(source), budget),
  },
  csvdecode: {
    parameters: [{ name: 'str', type: TEXT }],
    call: ([str], { budget }) => parseCsv(stringArgument(str), budget),
  },
  base64encode: encoding((value) => Buffer.from(value).toString('base64')),
  base64decode: encoding((value) => {
    const bytes = decodeBase64(value);
    if (bytes === undefined) throw new FunctionError(`failed to decode base64 data '${value}'`);
    if (!isUtf8(bytes)) throw new FunctionError('the result of decoding the provided string is not valid UTF-8');
    return bytes.toString();
  }),
  urlencode: encoding((value) =>
    // Converted to bytes first, because lone surrogates would cause an error.
    encodeURIComponent(Buffer.from(value).toString())
      .replaceAll('%20', '+')
      .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`),
  ),
  md5: hash('md5'),
  sha1: hash('sha1'),
  sha256: hash('sha256'),
  sha512: hash('sha512'),
};
