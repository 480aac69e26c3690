import type { CommandGroup } from '../shared/command-group.js';

export const DOCTOR_GROUP: CommandGroup = {
  commands: [
    {
      name: 'doctor',
      synopsis: 'find problems of this machine and the region, with their remedies',
      load: async () => {
        const { createDoctor } = await import('./doctor.js');
        const { findEtcd } = await import('@steppe/etcd-members/internal');
        return createDoctor({ name: 'steppe', findEtcd });
      },
    },
  ],
};
