import { expect, test } from '@jest/globals';
import { loadText } from '../testing/load.js';

test.each(['retry_join = ["a"]', 'servers = ["a"]', 'meta { a = "b" }'])(
  'ignores a top-level %s with a warning',
  (line) => {
    const { config, warnings } = loadText(`\n${line}`);
    expect(config).toMatchObject({ client: { servers: [], serverJoin: { retryJoin: [] } } });
    expect(warnings).toContainEqual(
      expect.stringMatching(/has no effect at the top level, and belongs in .* \(line 2\)/),
    );
  },
);
