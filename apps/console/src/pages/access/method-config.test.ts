import { expect, test } from '@jest/globals';
import { CONFIG_FIELDS, editedConfig, otherSettings } from './method-config.js';

const FIELDS = CONFIG_FIELDS.OIDC.flat();
const STORED = {
  OIDCClientID: 'steppe',
  OIDCClientSecret: 'redacted',
  OIDCScopes: ['a,b'],
  SigningAlgs: ['ES256'],
  BoundIssuer: null,
  VerboseLogging: false,
};

test('what was not touched is sent back as it was', () => {
  expect(editedConfig(STORED, FIELDS, { texts: { OIDCClientID: ' new ' } })).toEqual({
    ...STORED,
    OIDCClientID: 'new',
  });
});

test('settings without a field are edited as JSON, which has no secret', () => {
  expect(JSON.parse(otherSettings(STORED, FIELDS))).toEqual({ SigningAlgs: ['ES256'] });
  expect(editedConfig(STORED, FIELDS, { texts: {}, others: '{"ClockSkewLeeway": "2m"}' })).toEqual({
    OIDCClientID: 'steppe',
    OIDCClientSecret: 'redacted',
    OIDCScopes: ['a,b'],
    ClockSkewLeeway: '2m',
  });
});

test('mappings and keys are read from text', () => {
  const key = '-----BEGIN PUBLIC KEY-----\nAA==\n-----END PUBLIC KEY-----\n';
  const texts = { ClaimMappings: 'email = mail\n\n/a b/c=d', JWTValidationPubKeys: `${key}\n${key}` };
  expect(editedConfig({}, CONFIG_FIELDS.JWT.flat(), { texts })).toEqual({
    ClaimMappings: { email: 'mail', '/a b/c': 'd' },
    JWTValidationPubKeys: [key, key],
  });
});

test.each([
  [{ texts: { ClaimMappings: 'email' } }, 'Write the mapping "email" as claim = name.'],
  [{ texts: {}, others: '{' }, 'not valid JSON'],
  [{ texts: {}, others: '[]' }, 'must be a JSON object'],
  [{ texts: {}, others: '{"OIDCClientSecret": ""}' }, 'has a field of its own'],
])('%j is refused', (edits, problem) => expect(() => editedConfig(STORED, FIELDS, edits)).toThrow(problem));
