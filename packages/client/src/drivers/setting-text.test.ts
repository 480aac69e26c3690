import { expect, test } from '@jest/globals';
import { settingText } from './setting-text.js';

test.each<[unknown, string | undefined]>([
  ['-p', '-p'],
  [8080, '8080'],
  [true, 'true'],
  [1.5, '1.5'],
  [-0.1, '-0.1'],
  [1e21, '1000000000000000000000'],
  [1e-7, '0.0000001'],
  [12_345_678_901_234_567_890n, '12345678901234567890'],
  [null, undefined],
  [['a'], undefined],
])('%p is %p', (value, text) => expect(settingText(value)).toBe(text));
