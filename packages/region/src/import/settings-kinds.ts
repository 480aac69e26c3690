import {
  NAMESPACE_WIRE,
  NODE_POOL_WIRE,
  SCHEDULER_CONFIGURATION_WIRE,
  type Namespace,
  type SchedulerConfiguration,
} from '@steppe/domain';
import { DEFAULT_NAMESPACE, encodeNamespace } from '@steppe/domain/internal';
import type { RowIndexes, StateReader } from '@steppe/state';
import { NAMESPACES, NODE_POOLS, SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';
import { encodeJson } from '@steppe/values';
import { checkNamespace, namespacesOf, withKeptLimits } from '../jobs/namespaces.js';
import { checkNodePool } from '../jobs/node-pools.js';
import { checkedConfiguration } from '../jobs/scheduler-settings.js';
import { NO_INDEXES, type ObjectKind } from './object-kind.js';

/** The JSON of an object without its indexes. */
const contentOf = <T>(wire: { write(value: T): string }, value: T): string => wire.write({ ...value, ...NO_INDEXES });

export const NAMESPACE_KIND: ObjectKind = {
  table: NAMESPACES,
  decode(json) {
    const given = NAMESPACE_WIRE.decode(json, 'Namespace');
    return {
      key: given.name,
      revision: encodeJson(encodeNamespace({ ...given, ...NO_INDEXES })),
      isShared: true,
      prepare(reader) {
        checkNamespace(given);
        const stored = reader.get(NAMESPACES, given.name) ?? builtInNamespace(reader, given.name);
        const next = withKeptLimits(reader, given);
        const isSame = stored !== undefined && contentOf(NAMESPACE_WIRE, stored) === contentOf(NAMESPACE_WIRE, next);
        return { isSame, write: (tx) => tx.put(NAMESPACES, next) };
      },
    };
  },
};

const builtInNamespace = (reader: StateReader, name: string): Namespace | undefined =>
  name === DEFAULT_NAMESPACE ? namespacesOf(reader).find((each) => each.name === name) : undefined;

export const POOL_KIND: ObjectKind = {
  table: NODE_POOLS,
  decode(json) {
    const given = NODE_POOL_WIRE.decode(json, 'NodePool');
    const content = contentOf(NODE_POOL_WIRE, given);
    return {
      key: given.name,
      revision: content,
      isShared: true,
      prepare(reader) {
        checkNodePool(given);
        const stored = reader.get(NODE_POOLS, given.name);
        const isSame = stored !== undefined && contentOf(NODE_POOL_WIRE, stored) === content;
        return { isSame, write: (tx) => tx.put(NODE_POOLS, given) };
      },
    };
  },
  // The first node of a pool creates it without settings.
  userIndex(reader, name) {
    const stored = reader.get(NODE_POOLS, name);
    const blank = contentOf(NODE_POOL_WIRE, { ...NODE_POOL_WIRE.empty, name });
    return stored && contentOf(NODE_POOL_WIRE, stored) === blank ? rewriteIndex(stored) : stored?.modifyIndex;
  },
};

export const SCHEDULER_KIND: ObjectKind = {
  table: SCHEDULER_CONFIGURATION,
  decode(json) {
    const given = SCHEDULER_CONFIGURATION_WIRE.decode(json, 'SchedulerConfig');
    return {
      key: SCHEDULER_CONFIGURATION_KEY,
      revision: encodeJson(SCHEDULER_CONFIGURATION_WIRE.encode({ ...given, ...NO_INDEXES })),
      prepare(reader) {
        const stored = reader.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY);
        // Operators freeze the old cluster during a move, which must not freeze the new one.
        const { pauseEvalBroker = false, rejectJobRegistration = false } = stored ?? {};
        const configuration = checkedConfiguration({
          ...given,
          pauseEvalBroker,
          rejectJobRegistration,
        });
        const content = (value: SchedulerConfiguration): string => contentOf(SCHEDULER_CONFIGURATION_WIRE, value);
        return {
          isSame: stored !== undefined && content(stored) === content(configuration),
          omissions: [
            ...(given.pauseEvalBroker && !pauseEvalBroker ? ['PauseEvalBroker, so that released jobs can start'] : []),
            ...(given.rejectJobRegistration && !rejectJobRegistration
              ? ['RejectJobRegistration, so that jobs can be submitted']
              : []),
          ],
          write: (tx) => tx.put(SCHEDULER_CONFIGURATION, configuration),
        };
      },
    };
  },
  // The first leader creates the row.
  userIndex: (reader, key) => rewriteIndex(reader.get(SCHEDULER_CONFIGURATION, key)),
};

/** The index of a row's last write, unless that was its first. */
const rewriteIndex = (row: RowIndexes | undefined): number | undefined =>
  row?.modifyIndex === row?.createIndex ? undefined : row?.modifyIndex;
