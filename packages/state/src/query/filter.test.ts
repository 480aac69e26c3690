import { describe, expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { compileFilter } from './filter.js';

const row = {
  ID: 'n-1',
  Name: 'web one',
  Drain: false,
  ModifyIndex: 12,
  Load: 0.5,
  SubmitTime: 1_799_443_119_597_000_001n,
  Meta: { rack: 'r1', 'a.b': 'dotted', 'sp ace': '' },
  Tags: ['blue', 'green'],
  Ports: [80, 443],
  Events: [],
  Nothing: null,
  Empty: '',
  Nested: { Deep: { Flag: true }, List: [{ x: 'y' }] },
  not: 'a field',
};
const test1 = (expression: string) => compileFilter(expression).matches(row);

describe('a filter', () => {
  test.each([
    ['ID == "n-1"', true],
    ['ID == `n-1`', true],
    ['ID==`n-1`', true],
    ['ID != "n-1"', false],
    ['Name == web', false],
    ['Meta.rack == r1', true],
    ['Meta["rack"] == "r1"', true],
    ['Meta["a.b"] == dotted', true],
    ['Meta["sp ace"] == ""', true],
    ['"/Meta/rack" == r1', true],
    ['"/Nested/Deep/Flag" == true', true],
    ['Nested.Deep.Flag == t', true],
    ['Nested.Deep["Flag"] != true', false],
    ['Nested.List.0.x == y', true],
    ['Ports.1 == 443', true],
    ['SubmitTime == 1799443119597000001', true],
    ['SubmitTime == 1799443119597000000', false],
    ['Drain == false', true],
    ['Drain == "0"', true],
    ['ModifyIndex == 12', true],
    ['ModifyIndex == 12.0', true],
    ['ModifyIndex != -12', true],
    ['Load == 0.5', true],
    ['blue in Tags', true],
    ['"red" in Tags', false],
    ['"red" not in Tags', true],
    ['Tags contains green', true],
    ['Tags not contains green', false],
    ['443 in Ports', true],
    ['rack in Meta', true],
    ['Meta contains "shelf"', false],
    ['Name contains "b o"', true],
    ['"one" in Name', true],
    ['Events is empty', true],
    ['Tags is not empty', true],
    ['Empty is empty', true],
    ['Meta is not empty', true],
    ['Nothing is empty', true],
    ['Nothing == x', false],
    ['Meta.absent == ""', false],
    ['Meta.absent != ""', true],
    ['Meta.absent is empty', true],
    ['x in Meta.absent', false],
    ['x not in Meta.absent', true],
    ['Meta.absent matches ".*"', false],
    ['Meta.absent not matches ".*"', true],
    ['Name matches "^web .n"', true],
    ['Name not matches "two$"', true],
    ['ID == x or ID == "n-1" and Drain == true', false],
    ['(ID == x or ID == "n-1") and Drain == false', true],
    ['not ID == x', true],
    ['not not ID == x', false],
    ['not (ID == x or Drain == false)', false],
    ['not == "a field"', true],
    ['ID == x or ID == y or ID == "n-1"', true],
    ['  ( ID  ==\n"n-1" )\t', true],
    ['Name == "web \\u006fne"', true],
    ['Nothing is nil', true],
    ['Nothing is not nil', false],
    ['Meta.absent is nil', true],
    ['Events is nil', false],
    ['Meta is not nil', true],
    ['Name is nil', false],
    ['Name is not nil', true],
    ['Empty is not nil', true],
    ['Drain is nil', false],
    ['ModifyIndex is not nil', true],
    ['any Tags as tag { tag == blue }', true],
    ['all Tags as tag { tag == blue }', false],
    ['all Tags as tag { tag != red }', true],
    ['any Tags as n, tag { n == 1 and tag == green }', true],
    ['any Tags as _, tag { tag matches "^gr" }', true],
    ['any Tags as n, _ { n == 2 }', false],
    ['any Meta as key { key == rack }', true],
    ['any Meta as key { key == r1 }', false],
    ['any Meta as key, value { key == rack and value == r1 }', true],
    ['all Meta as _, value { value is not empty }', false],
    ['any Nested.List as item { item.x == y }', true],
    ['any Nested.List as item { any item as key { key == x } }', true],
    ['any Nested as part { any Nested.List as item { part == Deep and item.x == y and ID == "n-1" } }', true],
    ['any Tags as ID { ID == "n-1" }', false],
    ['any Events as event { event == x }', false],
    ['all Events as event { event == x }', true],
    ['any Nothing as x { x == y }', false],
    ['any Meta.absent as x { x == y }', false],
    ['any "/Nested/List" as item{item.x==y}', true],
    ['(any Tags as t { t == red or t == blue }) and not (all Tags as t { t == blue })', true],
    ['any in Tags', false],
    ['all not in Tags', true],
  ])('%s: %s', (expression, expected) => {
    expect(test1(expression)).toBe(expected);
  });

  test.each([
    ['', 'invalid filter at 1:1: expected a field or a value'],
    [
      'ID',
      'invalid filter at 1:3: expected an operator: `==`, `!=`, `in`, `not in`, `contains`, `matches`, `is empty` or `is nil`',
    ],
    ['ID ==', 'invalid filter at 1:6: expected a field or a value'],
    ['ID = x', 'invalid filter at 1:4: unexpected character'],
    ['ID == "x', 'invalid filter at 1:7: unterminated string'],
    ['ID == "\\q"', 'invalid filter at 1:7: invalid escape sequence'],
    ['ID == x y', 'invalid filter at 1:9: expected the end of the expression'],
    ['(ID == x', 'invalid filter at 1:9: expected a closing parenthesis'],
    ['ID == x and', 'invalid filter at 1:12: expected a field or a value'],
    ['ID is full', 'invalid filter at 1:7: expected `empty` or `nil` after `is`'],
    ['any Tags { x == y }', 'invalid filter at 1:10: expected `as` after the field of `any`'],
    ['any Tags as "x" { x == y }', 'invalid filter at 1:13: expected a variable name'],
    ['any Tags as x, x { x == y }', 'invalid filter at 1:18: key and value have the same name'],
    ['all Tags as x x == y', 'invalid filter at 1:15: expected an opening brace'],
    ['all Tags as x { x == y', 'invalid filter at 1:23: expected a closing brace'],
    ['any Tags as x { }', 'invalid filter at 1:17: expected a field or a value'],
    ['ID == x\nor Meta[rack] == y', 'invalid filter at 2:9: expected a quoted name in brackets'],
    ['Meta["rack" == y', 'invalid filter at 1:13: expected a closing bracket'],
    ['Meta. == y', 'invalid filter at 1:7: expected a name after the dot'],
    ['5 == ID', 'invalid filter at 1:1: expected a field, found a value'],
    [
      'ID matches "("',
      'invalid filter at 1:12: invalid regular expression: error parsing regexp: missing closing ): `(`',
    ],
    [
      'ID matches "(?=x)"',
      'invalid filter at 1:12: invalid regular expression: error parsing regexp: invalid or unsupported Perl syntax: `(?=`',
    ],
    [`${'('.repeat(101)}ID == x`, 'invalid filter at 1:102: nested more than 100 levels deep'],
    [`${'not '.repeat(101)}ID == x`, 'invalid filter at 1:405: nested more than 100 levels deep'],
    [`ID == ${'x'.repeat(8_200)}`, 'invalid filter at 1:1: longer than 8192 characters'],
  ])('rejects the invalid expression %j', (expression, message) => {
    expect(() => compileFilter(expression)).toThrow(
      expect.objectContaining({ code: 'FILTER_INVALID', message: message as unknown }),
    );
  });

  test.each([
    ['Colour == red', 'Colour is not a known field'],
    ['toString is empty', 'toString is not a known field'],
    ['Drain == perhaps', 'Drain is a boolean, but "perhaps" is not'],
    ['ModifyIndex == many', 'ModifyIndex is a number, but "many" is not'],
    ['x in Ports', 'Ports is a number, but "x" is not'],
    ['Tags == blue', 'Tags is a list or a map, and cannot be compared'],
    ['Drain is empty', 'Drain is not a string, a list or a map'],
    ['any Name as x { x == y }', 'Name is not a list or a map'],
    ['any Tags as x { tag == y }', 'tag is not a known field'],
    ['1 in ModifyIndex', 'ModifyIndex is not a string, a list or a map'],
    ['Tags matches blue', 'Tags is not a string, which `matches` requires'],
  ])('rejects an expression that does not fit the row: %s', (expression, message) => {
    expect(() => test1(expression)).toThrow(
      expect.objectContaining({ code: 'FILTER_NOT_APPLICABLE', message: `the filter cannot be applied: ${message}` }),
    );
  });

  test('limits the number of items that nested `any` and `all` can look at', () => {
    const nested = compileFilter('all Tags as a { all Tags as b { all Tags as c { a != b or a != c or a == c } } }');
    const Tags = Array.from({ length: 200 }, (_, n) => `${n}`);
    expect(() => nested.matches({ Tags })).toThrow('the filter cannot be applied: Tags has too many items');
    expect(compileFilter('all Tags as a { all Tags as b { a is not empty } }').matches({ Tags })).toBe(true);
  });

  test('matches a pattern designed for excessive backtracking in linear time', () => {
    const hostile = compileFilter('Name matches "^(a+)+$"');
    expect(inLinearTime(50_000, (size) => hostile.matches({ Name: `${'a'.repeat(size)}b` }))).toBe(false);
  });
});
