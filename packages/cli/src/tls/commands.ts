import type { CommandGroup } from '../shared/command-group.js';

export const TLS_GROUP: CommandGroup = {
  synopses: {
    tls: 'create certificates for the agents of a cluster',
    'tls ca': 'create, show and rotate certificate authorities',
    'tls cert': 'create, show and renew certificates',
  },
  commands: [
    {
      name: 'tls ca create',
      synopsis: 'create a certificate authority',
      load: async () => (await import('./tls-ca.js')).tlsCaCreate,
    },
    {
      name: 'tls ca info',
      synopsis: 'show a CA certificate',
      load: async () => (await import('./tls-ca.js')).tlsCaInfo,
    },
    {
      name: 'tls ca rotate',
      synopsis: 'replace the CA of a running region',
      load: async () => (await import('./tls-rotate.js')).tlsCaRotate,
    },
    {
      name: 'tls cert create',
      synopsis: 'create a certificate for an agent or the CLI',
      load: async () => (await import('./tls-cert.js')).tlsCertCreate,
    },
    {
      name: 'tls cert info',
      synopsis: 'show a certificate',
      load: async () => (await import('./tls-info.js')).tlsCertInfo,
    },
    {
      name: 'tls cert renew',
      synopsis: 'make an agent renew its certificate',
      load: async () => (await import('./tls-renew.js')).tlsCertRenew,
    },
  ],
};
