import {
  DURATION,
  explainDiagnostic,
  integerOfBits,
  listOf,
  ofType,
  readHcl,
  TEXT,
  type BlockShape,
} from '@steppe/hcl';

const bucket: BlockShape = {
  attributes: { tags: ofType(listOf(TEXT)), copies: integerOfBits(32), keep: { ...DURATION, isRequired: true } },
  blocks: {},
};
const shape: BlockShape = {
  attributes: { region: ofType(TEXT) },
  blocks: { bucket: { shape: bucket, labels: ['name'], isRepeated: true } },
};

const text = `
region = lower("EU-WEST")

dynamic "bucket" {
  for_each = teams
  labels   = ["\${bucket.value}-backups"]
  content {
    tags   = [for t in ["daily", bucket.value] : upper(t)]
    copies = length(teams) > 1 ? 3 : 1
    keep   = "36h"
  }
}
`;
const names = { teams: ['web', 'data'] };
const { content } = readHcl(text, { shape, names });
console.log(content?.values.get('region')?.value);
for (const { labels, content: found } of content?.blocks ?? []) {
  console.log(labels[0], Object.fromEntries(Array.from(found.values, ([key, { value }]) => [key, value])));
}

const { diagnostics } = readHcl(text.replace('copies', 'copys'), { shape, names, name: 'storage.hcl' });
console.log(diagnostics[0] && explainDiagnostic(diagnostics[0]));
