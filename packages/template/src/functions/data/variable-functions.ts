import { compareBytes, goQuote } from '@steppe/values';
import type { TemplateData, VariableData, VariablePlace } from '../../data/data-request.js';
import { timeObject } from '../../formats/go-time.js';
import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoInteger, GoList, GoMap, GoObject, textList, textMap, type GoValue } from '../../values/go-value.js';
import { knownValue } from './known-value.js';

interface Target {
  readonly path: string;
  readonly at: VariablePlace;
}

/** Parses `path`, `path@namespace` or `path@namespace.region`. @throws an `Error` */
function targetOf(text: string): Target {
  const match = /^([^@]*)(?:@([\w-]+)(?:\.([\w-]+))?)?$/.exec(text);
  if (match === null) throw new Error(`nomad.var.get: invalid format: ${goQuote(text)}`);
  const [, path = '', namespace = '', region = ''] = match;
  return { path: path.replace(/^\/+/, '').replace(/(?<!\/)\/+$/, ''), at: { namespace, region } };
}

/** Functions for Nomad variables. */
export function variableFunctions(data: TemplateData): GoFunctions {
  const list = (name: string, { waits }: { readonly waits: boolean }) =>
    goVariadic([], 'string', (...prefixes) => {
      if (prefixes.length > 1) {
        throw new Error(`${name} takes either a single "prefix" parameter or none for all available variables`);
      }
      const text = prefixes[0] ?? '';
      const { path, at } = targetOf(text);
      // The prefix `a/` matches only paths below `a`; `a` also matches `ab`.
      const prefix = path !== '' && /\/(?:@|$)/.test(text) ? `${path}/` : path;
      const found = knownValue(data.read({ kind: 'variables', prefix, at, waits }), []);
      return new GoList('*dependency.NomadVarMeta', found.map(metadata));
    });
  return {
    nomadVar: goFunction(['string'], (text) => {
      const { path, at } = targetOf(text);
      if (path === '') return itemsOf(undefined);
      return itemsOf(knownValue(data.read({ kind: 'variable', path, at, waits: true }), undefined));
    }),
    nomadVarExists: goFunction(['string'], (text) => {
      const { path, at } = targetOf(text);
      if (path === '') return false;
      return knownValue(data.read({ kind: 'variable', path, at, waits: false }), undefined) !== undefined;
    }),
    nomadVarList: list('nomadVarList', { waits: false }),
    nomadVarListSafe: list('nomadVarListSafe', { waits: true }),
  };
}

const uint64 = (value: number): GoInteger => new GoInteger('uint64', BigInt(value));

function nanoTime(milliseconds: number): GoObject {
  const time = timeObject(milliseconds);
  const methods = { Time: goFunction([], () => time), String: goFunction([], () => time.text) };
  return new GoObject(
    'dependency.nanoTime',
    {},
    { methods, text: time.text, json: new GoInteger('int64', BigInt(milliseconds) * 1_000_000n) },
  );
}

const metadataFields = ({
  namespace,
  path,
  createIndex,
  modifyIndex,
  createTimeMs = 0,
  modifyTimeMs = 0,
}: Omit<VariableData, 'items'>) => ({
  Namespace: namespace,
  Path: path,
  CreateIndex: uint64(createIndex),
  ModifyIndex: uint64(modifyIndex),
  CreateTime: nanoTime(createTimeMs),
  ModifyTime: nanoTime(modifyTimeMs),
});

const metadata = (variable: Omit<VariableData, 'items'>): GoObject =>
  new GoObject('*dependency.NomadVarMeta', metadataFields(variable), { text: variable.path });

/** The variable's items as a map, with its metadata as methods. */
function itemsOf(variable: VariableData | undefined): GoMap {
  const { items = {} } = variable ?? {};
  const names = Object.keys(items).toSorted(compareBytes);
  const texts = names.map((name) => items[name] ?? '');
  const parts = (): GoFunctions => ({
    Metadata: goFunction([], () => (variable === undefined ? null : metadata(variable))),
    Parent: goFunction([], () =>
      variable === undefined
        ? null
        : new GoObject(
            '*dependency.NomadVariable',
            { ...metadataFields(variable), Items: map },
            { methods: { Metadata: goFunction([], () => metadata(variable)) } },
          ),
    ),
  });
  const item = (name: string, value: string): GoObject =>
    new GoObject(
      'dependency.NomadVarItem',
      { Key: name, Value: value },
      { text: value, json: value, methods: { ...parts(), String: goFunction([], () => value) } },
    );
  const map: GoMap = new GoMap(
    { valueType: 'dependency.NomadVarItem' },
    new Map<string, GoValue>(names.map((name) => [name, item(name, items[name] ?? '')])),
    {
      type: '*dependency.NomadVarItems',
      missing: item('', ''),
      methods: {
        ...parts(),
        Keys: goFunction([], () => textList(names)),
        Values: goFunction([], () => textList(texts)),
        ItemsMap: goFunction([], () => textMap(Object.entries(items))),
        Tuples: goFunction(
          [],
          () =>
            new GoList(
              'struct { K string; V string }',
              names.map((name) => new GoObject('struct { K string; V string }', { K: name, V: items[name] ?? '' })),
            ),
        ),
      },
    },
  );
  return map;
}
