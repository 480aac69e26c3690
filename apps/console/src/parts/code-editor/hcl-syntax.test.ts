import { ensureSyntaxTree, getIndentation, StreamLanguage } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import { expect, test } from '@jest/globals';
import { HCL_SYNTAX } from './hcl-syntax.js';

const language = StreamLanguage.define(HCL_SYNTAX);

/** The tokens of a text as `kind text`, without brackets. */
function tokensOf(text: string): readonly string[] {
  const tokens: string[] = [];
  language.parser.parse(text).iterate({
    enter: ({ name, from, to }) => {
      if (!['Document', 'bracket'].includes(name)) tokens.push(`${name} ${text.slice(from, to)}`);
    },
  });
  return tokens;
}

function indentationOfLastLine(doc: string): number | null {
  const state = EditorState.create({ doc, extensions: language });
  ensureSyntaxTree(state, doc.length, Infinity);
  return getIndentation(state.update().state, doc.lastIndexOf('\n') + 1);
}

test('tells blocks, labels, attributes and values apart', () => {
  expect(tokensOf('job "web" { # all\n  count = 2 /* a\nb */\n  on = var.a == true\n}')).toEqual([
    'keyword job',
    'labelName "web"',
    'comment # all',
    'propertyName count',
    'number 2',
    'comment /* a',
    'comment b */',
    'propertyName on',
    'variableName var',
    'variableName a',
    'atom true',
  ]);
});

test('finds interpolations in strings, and strings in those', () => {
  expect(tokensOf(String.raw`a = "# \" $@{no} @{upper("}")}!"`.replaceAll('@', '$'))).toEqual([
    'propertyName a',
    'string "# \\" $${no} ',
    'meta ${',
    'variableName upper',
    'string "}"',
    'meta }',
    'string !"',
  ]);
});

test('a heredoc ends only at its marker', () => {
  expect(tokensOf('a = <<-EOF\n  "EOF ${b}\n  EOF\nc = 1')).toEqual([
    'propertyName a',
    'meta <<-EOF',
    'string   "EOF ',
    'meta ${',
    'variableName b',
    'meta }',
    'meta   EOF',
    'propertyName c',
    'number 1',
  ]);
});

test('a missing quote does not reach the next line', () => {
  expect(tokensOf('a = "open\nb = 1').slice(-2)).toEqual(['propertyName b', 'number 1']);
});

test('reads JSON, whose strings have no interpolations', () => {
  expect(tokensOf('{"ID": "${a", "Stop": null}')).toEqual([
    'propertyName "ID"',
    'string "${a"',
    'propertyName "Stop"',
    'atom null',
  ]);
});

test.each([
  ['job "a" {\n  group "b" {\n', 4],
  ['job "a" {\n  group "b" {\n}', 2],
  ['a = [{\n', 2],
  ['a = "{"\n', 0],
  ['b {\n  a = <<EOF\n', null],
])('indents the end of %j by %s', (text, expected) => {
  expect(indentationOfLastLine(text)).toBe(expected);
});
