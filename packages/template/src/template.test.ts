import { describe, expect, test } from '@jest/globals';
import { goFunction } from './values/go-function.js';
import { fromJson } from './values/json-value.js';
import { Template } from './template.js';

const render = (source: string, options = {}): string => new Template(source).render(options);

describe('a template', () => {
  test('can be rendered many times with other data', () => {
    const template = new Template('{{ range . }}<{{ . }}>{{ else }}none{{ end }}');
    expect(template.render({ dot: fromJson(['a', 'b']) })).toBe('<a><b>');
    expect(template.render({ dot: fromJson([]) })).toBe('none');
  });

  test('calls functions that the program adds', () => {
    const functions = { twice: goFunction(['string'], (text) => text + text) };
    expect(new Template('{{ "ab" | twice }}', { hasFunction: (name) => name === 'twice' }).render({ functions })).toBe(
      'abab',
    );
  });

  test('ends after too many steps, too much output or too many calls', () => {
    expect(() => render('{{ range 9000000000 }}{{ end }}')).toThrow('template needs more than 2000000 steps');
    expect(() => render('{{ range 100 }}0123456789{{ end }}', { maxOutput: 50 })).toThrow(
      'template writes more than 50 characters',
    );
    const doubling = '{{ $x := "0123456789" }}{{ range 60 }}{{ $x = print $x $x }}{{ end }}';
    expect(() => render(doubling, { maxOutput: 1_000 })).toThrow('template writes more than 1000 characters');
    expect(() =>
      render('{{ range 100 }}{{ $n := len $ }}{{ end }}', { dot: 'a'.repeat(10_000), maxSteps: 1_000 }),
    ).toThrow('more than 1000 steps');
    expect(() => render('{{ define "a" }}{{ template "a" }}{{ end }}{{ template "a" }}')).toThrow(
      'exceeded maximum template depth (1000)',
    );
    expect(() => render('('.repeat(9).padStart(12, '{{ ') + '('.repeat(5_000))).toThrow('levels of nested blocks');
  });

  test('counts columns in bytes', () => {
    expect(() => render('é\né {{ index "a" 5 }}')).toThrow(
      'execute: template: :2:6: executing "" at <index "a" 5>: error calling index: index out of range: 5',
    );
  });
});
