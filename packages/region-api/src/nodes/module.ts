import { AgentConfig } from '@steppe/config/di';
import { NodeAvailability } from '@steppe/region';
import {
  IntroductionTokens,
  NodeDrainer,
  NodeEvictions,
  NodeIdentities,
  NodeJwts,
  NodeOperations,
  SEARCH_CONTEXTS,
  StateReads,
} from '@steppe/region/internal';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ClusterView, SearchContext } from '../shared/tokens.js';
import { NODES_API } from './contract.js';
import { NodeHandlers } from './handlers.js';

export const nodesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(NodeEvictions),
    { state: StateStore, clock: Clock, random: Random, logger: namedLogger('nomad') },
    (deps) => new NodeEvictions(deps),
  );
  provide(
    bind(NodeOperations),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new NodeOperations(deps),
  );
  provide(
    bind(NodeAvailability),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new NodeAvailability(deps),
  );
  provide(
    bind(NodeDrainer),
    {
      state: StateStore,
      leadership: Leadership,
      availability: NodeAvailability,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
    },
    (deps) => new NodeDrainer(deps),
  );
  bind(Startable).toService(NodeDrainer);
  provide(
    bind(NodeJwts),
    { config: AgentConfig, state: StateStore, clock: Clock, random: Random },
    ({ config: { region }, ...deps }) => new NodeJwts({ region }, deps),
  );
  provide(bind(IntroductionTokens), { config: AgentConfig, jwts: NodeJwts }, ({ config, jwts }) => {
    const { defaultIdentityTtlMs, maxIdentityTtlMs } = config.server.clientIntroduction;
    return new IntroductionTokens({ defaultTtlMs: defaultIdentityTtlMs, maxTtlMs: maxIdentityTtlMs }, { jwts });
  });
  provide(
    bind(NodeIdentities),
    { state: StateStore, jwts: NodeJwts, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new NodeIdentities(deps),
  );
  provide(
    bind(NODES_API.handlers),
    {
      view: ClusterView,
      reads: StateReads,
      availability: NodeAvailability,
      operations: NodeOperations,
      evictions: NodeEvictions,
      config: AgentConfig,
      introductions: IntroductionTokens,
      identities: NodeIdentities,
    },
    (deps) => new NodeHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.nodes);
});
