import { goQuote } from '@steppe/values';
import type { Task } from '../task.js';

const sprig = (names: string): readonly string[] => names.split(' ').map((name) => `sprig_${name}`);

/** Template functions that Nomad 1.11 parses and Steppe does not, by subject. */
export const MISSING_TEMPLATE_FUNCTIONS: Readonly<Record<string, readonly string[]>> = {
  "Consul's catalog": 'exportedServices importedServices partitions peerings'.split(' '),
  Debugging: 'spew_dump spew_printf spew_sdump spew_sprintf'.split(' '),
  'Sprig: dates': sprig('ago mustDateModify must_date_modify mustToDate toDate unixEpoch'),
  'Sprig: random values': sprig('randInt shuffle'),
  'Sprig: passwords and keys': sprig('bcrypt decryptAES derivePassword encryptAES genPrivateKey htpasswd'),
  'Sprig: certificates': sprig(
    'buildCustomCert genCA genCAWithKey genSelfSignedCert genSelfSignedCertWithKey genSignedCert genSignedCertWithKey',
  ),
};
const MISSING: ReadonlySet<string> = new Set([
  ...Object.values(MISSING_TEMPLATE_FUNCTIONS).flat(),
  'plugin',
  'writeToFile',
]);
/** The agent keeps its records of a task there. */
const OWN_DIRECTORY = /^(?:\.?\/)*\.steppe(?:\/|$)/;

/** The templates and artifacts of a task that work on Nomad, and fail on every node here. */
export function* taskFileProblems({ templates, artifacts }: Task): Generator<string> {
  for (const template of templates) {
    for (const name of new Set(functionsOf(template)))
      if (MISSING.has(name)) yield `the template function ${goQuote(name)} is not supported`;
  }
  if ([...templates, ...artifacts].some(({ destination }) => OWN_DIRECTORY.test(destination)))
    yield 'the destination .steppe is reserved for the agent';
}

/** The bare words in the actions of a template. It ends early at a delimiter inside a comment or a string. */
function* functionsOf({ data, leftDelimiter, rightDelimiter }: Task['templates'][number]): Generator<string> {
  let isInText = false;
  for (const part of data.split(leftDelimiter || '{{').slice(1)) {
    const [action = ''] = part.split(rightDelimiter || '}}', 1);
    if (action.includes('/*')) {
      if (action.includes('*/')) continue;
      return;
    }
    for (const [token] of action.matchAll(/\\.|["`]|[$.]?[\p{L}\d_]+/gu)) {
      if (token === '"' || token === '`') isInText = !isInText;
      else if (!isInText) yield token;
    }
    if (isInText) return;
  }
}
