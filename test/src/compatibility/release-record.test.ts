import { expect, test } from '@jest/globals';
import { isAnnounced } from './release-record.js';

const CHANGELOG = `# Changelog

## Unreleased

### Upgrade steps

1. \`steppe deploy\` has no flag
   \`-old\`.
2. Use \`-new\`.

### Main changes

- \`steppe deploy\` has the flag \`-fast\`.

## 0.6.0

### Upgrade steps

1. \`steppe deploy\` has no flag \`-older\`.
`;

test('only a later upgrade step that names all parts of a break excuses it', () => {
  const flags = ['-old', '-ol', '-new', '-fast', '-older'];
  expect(flags.filter((flag) => isAnnounced(CHANGELOG, '0.6.0', ['steppe deploy', flag]))).toEqual(['-old']);
});
