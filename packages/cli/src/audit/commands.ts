import type { CommandGroup } from '../shared/command-group.js';

export const AUDIT_GROUP: CommandGroup = {
  synopses: { audit: 'work with audit logs' },
  commands: [
    {
      name: 'audit verify',
      synopsis: 'check that an audit log has not been changed',
      load: async () => (await import('./audit-verify.js')).auditVerify,
    },
  ],
};
