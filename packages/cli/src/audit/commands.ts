import type { CommandGroup } from '../shared/command-group.js';

export const AUDIT_GROUP: CommandGroup = {
  synopses: { audit: 'work with audit logs' },
  commands: [
    {
      name: 'audit verify',
      synopsis: 'verify the integrity of an audit log',
      load: async () => (await import('./audit-verify.js')).auditVerify,
    },
  ],
};
