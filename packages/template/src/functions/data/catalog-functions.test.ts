import { expect, test } from '@jest/globals';
import type { CatalogRequest } from '../../data/catalog-request.js';
import { Template } from '../../template.js';
import { taskFunctions } from '../task-functions.js';

const EXT = { ID: '', Node: 'ext', Address: '127.0.0.9', Datacenter: 'dc1', TaggedAddresses: null, Meta: { k: 'v' } };
const OWN = { ...EXT, ID: 'id', Node: 'c1', TaggedAddresses: { lan: '127.0.0.1' }, ModifyIndex: 11 };
const Services = {
  a1: { ID: 'a1', Service: 'zz', Tags: [], Address: '', Meta: null, Port: 0, EnableTagOverride: false },
  z1: { ID: 'z1', Service: 'z', Tags: ['b', 'a'], Address: '', Meta: { m: '1' }, Port: 1, EnableTagOverride: false },
};

function catalog(request: CatalogRequest): unknown {
  if (request.query === 'datacenters') return ['dc2', 'dc1'];
  if (request.query === 'own name') return 'c1';
  if (request.datacenter === 'pending') return undefined;
  if (request.query === 'nodes') return [EXT, OWN];
  return { c1: { Node: OWN, Services: {} }, ext: { Node: EXT, Services } }[request.name] ?? {};
}

const render = (text: string): string =>
  new Template(text, { hasFunction: () => true }).render({
    functions: taskFunctions({
      catalog,
      env: {},
      data: { read: () => ({ state: 'pending' }) },
      now: () => 0,
      interfaces: () => [],
    }),
  });

// The forms are those that Nomad 1.11.3 renders.
test.each([
  ['{{ datacenters }} {{ datacenters true | toJSON }}', '[dc1 dc2] ["dc1","dc2"]'],
  ['{{ range nodes }}{{ .Node }} {{ end }}', 'c1 ext '],
  ['{{ range nodes "@dc1" "~_agent" }}{{ .Node }} {{ end }}', 'ext c1 '],
  ['{{ index nodes 1 }} {{ index nodes 1 | printf "%T" }}', '{ ext 127.0.0.9 dc1 map[] map[k:v]} *dependency.Node'],
  ['{{ with node }}{{ .Node.Node }} {{ .Node.TaggedAddresses.lan }}{{ end }}', 'c1 127.0.0.1'],
  ['{{ range (node "ext@dc1").Services }}{{ . }}{{ end }}', '{z1 z [a b] map[m:1] 1  false}{a1 zz [] map[] 0  false}'],
  [
    '{{ node "ext" | toJSON }}',
    '{"Node":{"ID":"","Node":"ext","Address":"127.0.0.9","Datacenter":"dc1","TaggedAddresses":null,"Meta":{"k":"v"}},"Services":[' +
      '{"ID":"z1","Service":"z","Tags":["a","b"],"Meta":{"m":"1"},"Port":1,"Address":"","EnableTagOverride":false},' +
      '{"ID":"a1","Service":"zz","Tags":[],"Meta":null,"Port":0,"Address":"","EnableTagOverride":false}]}',
  ],
  ['{{ node "nope" | toJSON }}', '{"Node":null,"Services":null}'],
  ['{{ with node "nope" }}{{ not .Node }} {{ .Services }}{{ end }}', 'true []'],
  ['{{ with node "@pending" }}yes{{ end }}{{ nodes "@pending" }}', '[]'],
])('%s renders as %s', (text, expected) => {
  expect(render(text)).toBe(expected);
});

test.each([
  ['{{ node "a/b" }}', 'catalog.node: invalid format: "a/b"'],
  ['{{ nodes "dc1" }}', 'catalog.nodes: invalid format: "dc1"'],
  ['{{ datacenters true true }}', 'expected 0 or 1, but got 2'],
])('%s fails', (text, message) => {
  expect(() => render(text)).toThrow(message);
});
