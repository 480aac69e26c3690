import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { StateStore } from '@steppe/state/di';
import { EvaluationDeletes } from '@steppe/region';

export const evaluationsModule = new ContainerModule(({ bind }) => {
  provide(bind(EvaluationDeletes), { state: StateStore }, ({ state }) => new EvaluationDeletes(state));
});
