import { expect, test } from '@jest/globals';
import { REDACTED } from '@steppe/values/internal';
import { AGENT_FLAGS } from './agent-flags.js';
import { redactArguments } from './redact-arguments.js';

const SECRET_NAMES = Object.keys(AGENT_FLAGS).filter((name) =>
  /(?:token|key|auth|encrypt|secret|password)$/.test(name),
);

test.each(SECRET_NAMES)('hides the value of -%s in both forms', (name) => {
  expect(redactArguments([`-${name}=a=`, `--${name}`, 'b', '-dc=c'])).toEqual([
    `-${name}=${REDACTED}`,
    `--${name}`,
    REDACTED,
    '-dc=c',
  ]);
});
