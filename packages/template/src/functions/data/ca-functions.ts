import { goQuote } from '@steppe/values';
import { timeObject } from '../../formats/go-time.js';
import { goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoObject, type GoValue } from '../../values/go-value.js';
import { fromJson } from '../../values/json-value.js';
import type { TemplateContext } from '../template-context.js';
import { boolFields, indexFields, itemsOf, stringFields, structOf } from './consul-structs.js';
import { member, stringOrEmpty } from './json-members.js';

const ROOT = '*api.CARoot';

/** Functions for the certificates of Consul's service mesh. */
export function caFunctions({ ca }: Pick<TemplateContext, 'ca'>): GoFunctions {
  /** @returns `undefined` until the data has arrived */
  const read = (service: string): GoValue => {
    if (ca === undefined) throw new Error("Consul's certificate authority is not available");
    const found = ca({ kind: 'ca', service });
    return found === undefined ? undefined : fromJson(found, { integers: true });
  };
  return {
    caRoots: goVariadic([], 'string', () => new GoList(ROOT, itemsOf(member(read(''), 'Roots')).map(rootOf))),
    caLeaf: goVariadic([], 'string', (service = '') => {
      if (service === '') return null;
      if (!/^\w[\w.-]*$/.test(service)) throw new Error(`connect.caleaf: invalid format: ${goQuote(service)}`);
      const found = read(service);
      return found === undefined ? null : leafOf(found);
    }),
  };
}

function rootOf(root: GoValue): GoObject {
  const fieldsWith = (name: string): GoObject['fields'] => ({
    ...stringFields(root, 'ID', 'Name'),
    [name]: stringOrEmpty(member(root, 'RootCert')),
    ...boolFields(root, 'Active'),
    ...indexFields(root),
  });
  return structOf(ROOT, fieldsWith('RootCertPEM'), fieldsWith('RootCert'));
}

function leafOf(leaf: GoValue): GoObject {
  const timeOf = (name: string): GoObject => timeObject(Date.parse(stringOrEmpty(member(leaf, name))));
  return new GoObject('*api.LeafCert', {
    ...stringFields(leaf, 'SerialNumber', 'CertPEM', 'PrivateKeyPEM', 'Service', 'ServiceURI'),
    ValidAfter: timeOf('ValidAfter'),
    ValidBefore: timeOf('ValidBefore'),
    ...indexFields(leaf),
  });
}
