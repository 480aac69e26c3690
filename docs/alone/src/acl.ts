import { createAcl } from '@steppe/acl';

const acl = createAcl({ invoice: { capabilities: ['view', 'approve'], policies: { read: ['view'] } } });
const clerk = acl.compile([
  { name: 'staff', rules: 'invoice "*" { policy = "read" }' },
  { name: 'acme', rules: 'invoice "acme-*" { capabilities = ["view", "approve"] }' },
  { name: 'audit', rules: { invoice: { 'acme-13': { policy: 'deny' } } } },
]);
for (const id of ['acme-7', 'acme-13', 'globex-1']) {
  console.log(id, clerk.allows('invoice', id, 'approve'), clerk.explain('invoice', id, 'approve').reason);
}
