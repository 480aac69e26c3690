import type { CommandGroup } from '../shared/command-group.js';

export const PROFILE_GROUP: CommandGroup = {
  synopses: { profile: 'save and compare profiles of agents and tasks' },
  commands: [
    {
      name: 'profile allocs',
      synopsis: 'save an allocation profile of an agent to a file',
      load: async () => (await import('./profile-capture.js')).profileAllocs,
    },
    {
      name: 'profile block',
      synopsis: 'save a profile of event loop stalls of an agent to a file',
      load: async () => (await import('./profile-capture.js')).lookupProfile('block'),
    },
    {
      name: 'profile cpu',
      synopsis: 'save a CPU profile of an agent or a task to a file',
      load: async () => (await import('./profile-capture.js')).profileCpu,
    },
    {
      name: 'profile diff',
      synopsis: 'compare two saved profiles',
      load: async () => (await import('./profile-diff.js')).profileDiff,
    },
    {
      name: 'profile goroutine',
      synopsis: 'save a thread and task profile of an agent to a file',
      load: async () => (await import('./profile-capture.js')).lookupProfile('goroutine'),
    },
    {
      name: 'profile heap',
      synopsis: 'save a heap profile of an agent or a task to a file',
      load: async () => (await import('./profile-capture.js')).profileHeap,
    },
    {
      name: 'profile mutex',
      synopsis: 'save the mutex profile of an agent to a file; it is always empty',
      load: async () => (await import('./profile-capture.js')).lookupProfile('mutex'),
    },
    {
      name: 'profile retainers',
      synopsis: 'show what retains the most memory in a saved heap snapshot',
      load: async () => (await import('./profile-snapshot.js')).profileRetainers,
    },
    {
      name: 'profile snapshot',
      synopsis: 'save a heap snapshot of an agent to a file',
      load: async () => (await import('./profile-snapshot.js')).profileSnapshot,
    },
    {
      name: 'profile threadcreate',
      synopsis: 'save a thread profile of an agent to a file',
      load: async () => (await import('./profile-capture.js')).lookupProfile('threadcreate'),
    },
    {
      name: 'profile trace',
      synopsis: 'save a trace of an agent to a file',
      load: async () => (await import('./profile-capture.js')).profileTrace,
    },
  ],
};
