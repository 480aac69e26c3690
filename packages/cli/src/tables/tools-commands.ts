import type { CommandEntry } from '../dispatch/command-entry.js';

/** Commands that need no agent. */
export const TOOLS_COMMANDS: readonly CommandEntry[] = [
  {
    name: 'tls ca create',
    synopsis: 'create a certificate authority',
    load: async () => (await import('../tls/tls-ca.js')).tlsCaCreate,
  },
  {
    name: 'tls ca info',
    synopsis: 'show the certificate of an authority',
    load: async () => (await import('../tls/tls-ca.js')).tlsCaInfo,
  },
  {
    name: 'tls cert create',
    synopsis: 'create a certificate for an agent or the command line',
    load: async () => (await import('../tls/tls-cert.js')).tlsCertCreate,
  },
  {
    name: 'tls cert info',
    synopsis: 'show a certificate',
    load: async () => (await import('../tls/tls-info.js')).tlsCertInfo,
  },
  {
    name: 'config validate',
    synopsis: 'check configuration files',
    load: async () => (await import('../agent/config-validate.js')).configValidate,
  },
  {
    name: 'fmt',
    synopsis: 'format job, configuration and policy files',
    load: async () => (await import('../fmt/fmt.js')).fmt,
  },
  {
    name: 'version',
    synopsis: 'show the version',
    load: async () => (await import('../agent/version.js')).version,
  },
];
