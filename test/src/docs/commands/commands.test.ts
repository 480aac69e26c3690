import { expect, test } from '@jest/globals';
import { connectionOf } from '../../../../packages/cli/src/shared/command.js';
import { CONNECTION_VARIABLES } from './connection-variables.js';

const OF_CONNECTIONS = Object.entries(CONNECTION_VARIABLES).filter(([, name]) => /^NOMAD_(?!CLI_)/.test(name));

test.each(OF_CONNECTIONS)('-%s falls back to %s', (flag, variable) => {
  const flags = { [flag]: flag === 'tls-skip-verify' ? true : 'true' };
  const ofFlag = connectionOf({ flags, io: { environment: {} } });
  const ofVariable = connectionOf({ flags: {}, io: { environment: { [variable]: 'true' } } });
  expect({ ...ofVariable, environment: {} }).toEqual(ofFlag);
});
