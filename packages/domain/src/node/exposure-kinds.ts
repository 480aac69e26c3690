/** The kinds of secrets that an evicted node could read, in the order in which they are listed. */
export const EXPOSURE_KINDS = [
  'variable',
  'vault-role',
  'secret',
  'identity',
  'acl-policy',
  'consul',
  'volume',
  'job',
] as const;
