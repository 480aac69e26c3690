import type { CommandGroup } from '../shared/command-group.js';
import type { ObjectKind } from '../shared/object-kind.js';

/** Commands about the whole region. Two of them accept the ID of an object of any of the given kinds. */
export const statusGroup = (kinds: readonly ObjectKind[]): CommandGroup => ({
  commands: [
    {
      name: 'events',
      synopsis: 'list the recent events of jobs, nodes and servers',
      load: async () => (await import('./events.js')).events,
    },
    {
      name: 'status',
      synopsis: 'list jobs, or show the object with an ID',
      load: async () => (await import('./status.js')).status(kinds),
    },
    {
      name: 'ui',
      synopsis: 'open the web UI in a browser',
      load: async () => (await import('./ui.js')).ui(kinds),
    },
  ],
});
