import { defineContract, MANAGEMENT, type Query } from '@steppe/http';
import { ONLY_LEADER_OF_REGION } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, objectOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { SAVE_SNAPSHOT } from '../snapshots/contract.js';
import { BACKUP_ERRORS, backupError } from './errors.js';

const BACKUP_KEYS = named(
  'BackupKeys',
  objectOf({
    CA: TEXT,
    CAKey: TEXT,
    CertificateTTL: TEXT,
    DNSNamespaces: listOf(TEXT),
    Datacenter: TEXT,
    GossipKeys: listOf(TEXT),
    IntroductionEnforcement: TEXT,
    Region: TEXT,
    SingleServer: FLAG,
    StateSecret: TEXT,
  }),
);

/** The routes that `steppe backup` needs besides the snapshot. Specific to Steppe. */
export const BACKUPS_API = defineResource({
  name: 'backups',
  errors: BACKUP_ERRORS,
  routes: () => ({
    exportKeys: defineContract({
      path: '/v1/operator/backup/keys',
      methods: ['PUT', 'POST'],
      summary: "Export the keys and settings with which new servers can take over this server's region.",
      describes: { reply: BACKUP_KEYS },
      // Never forwarded, so that no client agent sees the keys.
      role: { needs: 'server', otherwise: 'SERVER_ONLY' },
      acl: MANAGEMENT,
      confidential: true,
    }),
    record: defineContract({
      path: '/v1/operator/backup/verified',
      methods: ['PUT', 'POST'],
      summary: 'Record that a backup has been made and verified.',
      describes: {
        query: { created: { ...INTEGER, description: 'When it was made, in Unix milliseconds. Default: now.' } },
      },
      parameters: (query) => ({ createdMs: decodeCreated(query) }),
      commonParameters: true,
      answeredBy: ONLY_LEADER_OF_REGION,
      acl: SAVE_SNAPSHOT,
    }),
  }),
});

function decodeCreated(query: Query): number | undefined {
  const text = query.get('created');
  if (!/^\d{0,15}$/.test(text)) throw backupError('BACKUP_TIME_INVALID');
  return text === '' ? undefined : Number(text);
}
