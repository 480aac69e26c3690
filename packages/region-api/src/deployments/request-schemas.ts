import { flag, text } from '@steppe/domain';
import { textList, wireSchema } from '@steppe/domain/internal';
import { accepted, called } from '@steppe/http/schema';

const ID = 'DeploymentID';

export const PROMOTE_WIRE = wireSchema({ id: text(ID), all: flag('All'), groups: textList('Groups') });
export const PROMOTE_REQUEST = accepted(PROMOTE_WIRE, called('DeploymentPromoteRequest', ID));

export const PAUSE_WIRE = wireSchema({ id: text(ID), isPaused: flag('Pause') });
export const PAUSE_REQUEST = accepted(PAUSE_WIRE, called('DeploymentPauseRequest', ID));

export const HEALTH_WIRE = wireSchema({
  id: text(ID),
  healthy: textList('HealthyAllocationIDs'),
  unhealthy: textList('UnhealthyAllocationIDs'),
});
export const HEALTH_REQUEST = accepted(HEALTH_WIRE, called('DeploymentAllocHealthRequest', ID));

export const UNBLOCK_WIRE = wireSchema({ id: text(ID) });
export const UNBLOCK_REQUEST = accepted(UNBLOCK_WIRE, called('DeploymentUnblockRequest', ID));
