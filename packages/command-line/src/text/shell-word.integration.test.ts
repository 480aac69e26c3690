import { describe, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { shellWord } from './shell-word.js';

describe('shellWord', () => {
  test.each([
    ['web.nomad.hcl', 'web.nomad.hcl'],
    ['-var=count=3', '-var=count=3'],
    ['', "''"],
    ['=ls', "'=ls'"],
    ['~/web.hcl', "'~/web.hcl'"],
    ['names=["a b"]', `'names=["a b"]'`],
    ["it's", String.raw`'it'\''s'`],
    ['a\nb', String.raw`$'a\012b'`],
    ["\u001B[201~it's\\", String.raw`$'\033[201~it\047s\134'`],
    ['a\u202Eb', String.raw`$'a\342\200\256b'`],
  ])('quotes %j as %s', (text, word) => {
    expect(shellWord(text)).toBe(word);
  });

  test('produces words that bash reads unchanged', () => {
    const texts = [
      '$(echo hacked)',
      '`echo hacked`',
      '"; echo hacked; "',
      "'; echo hacked; '",
      '$HOME ~ *.ts {a,b} !! # & | < > \\ \\\\',
      'line\nline\ttab\r\u0007',
      "\u001B[201~\n'; echo hacked #\\'",
      'größer 東京 👩‍🚀',
    ];
    const script = `printf '%s\\0' ${texts.map(shellWord).join(' ')}`;
    const out = execFileSync('bash', ['-c', script], { encoding: 'utf8' });
    expect(out.split('\0')).toEqual([...texts, '']);
  });
});
