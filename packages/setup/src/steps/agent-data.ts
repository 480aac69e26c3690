import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { join } from 'node:path';
import * as v from 'valibot';
import type { NodeCredentials } from '../cluster/enroll.js';
import { isPresent, readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import type { Layout } from '../plan/layout.js';
import { configOf } from './installation.js';

/** The identity that an agent has stored. The values are `undefined` until it has run, and after a wipe. */
export interface AgentData {
  /** `server` or `client` in the data directory, unless the configuration names another. */
  readonly directory: string;
  /** The ID of the server or the node. */
  readonly id: string | undefined;
  /** The file of a server's own database, if the server has run and that file is gone. */
  readonly lostDatabase: string | undefined;
  readonly node: NodeCredentials | undefined;
  /** The ID of the region that the node follows. */
  readonly regionId: string | undefined;
  readonly etcdClusterId: string | undefined;
  /** The addresses of the other servers' etcd members. */
  readonly etcdMembers: readonly string[];
}

const WITH_ID = v.object({ id: v.pipe(v.string(), v.nonEmpty()) });
const MEMBER = v.object({ cluster: WITH_ID, servers: v.optional(v.record(v.string(), v.string()), {}) });

export function readAgentData(layout: Layout, host: SetupHost): AgentData {
  const { role } = layout;
  const config = isPresent(layout.config) ? configOf(layout, host) : undefined;
  const configured = role === 'server' ? config?.server.dataDir : config?.client.stateDir;
  const directory = configured || join(config?.dataDir ?? layout.dataDir, role);
  const read = (name: string): string => readIfPresent(join(directory, name))?.trim() ?? '';
  const [id, secret] = [read(`${role}-id`), read('secret-id')];
  const member = tryDecodeJson(MEMBER, read('etcd/member.json'));
  const database = join(directory, 'state/state.mdb');
  const isLocal = role === 'server' && member === undefined && ['', 'lmdb'].includes(config?.server.state.engine ?? '');
  return {
    directory,
    lostDatabase: id !== '' && isLocal && !isPresent(database) ? database : undefined,
    id: id || undefined,
    node: id && secret ? { id, secret } : undefined,
    regionId: tryDecodeJson(WITH_ID, read('region.json'))?.id,
    etcdClusterId: member?.cluster.id,
    etcdMembers: Object.values(member?.servers ?? {}),
  };
}
