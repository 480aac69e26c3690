import { computed, DEPLOYMENT_WIRE, encoderOf, field } from '@steppe/domain/internal';
import { INTEGER, orNull, TEXT, withFields, written } from '@steppe/http/schema';
import type { DeploymentWrite } from '@steppe/region';
import { DEPLOYMENT_STATUS } from '../shared/statuses.js';

export const DEPLOYMENT = written(DEPLOYMENT_WIRE, withFields('Deployment', { Status: DEPLOYMENT_STATUS }));

/** The reply to every change of a deployment. */
export const DEPLOYMENT_CHANGED = computed<DeploymentWrite>('DeploymentUpdateResponse')({
  DeploymentModifyIndex: field(INTEGER, (write) => write.deploymentModifyIndex),
  EvalCreateIndex: field(INTEGER, (write) => write.evalCreateIndex),
  EvalID: field(TEXT, (write) => write.evalId),
  Index: field(INTEGER, (write) => write.index),
  RevertedJobVersion: field(orNull(INTEGER), (write) => write.revertedJobVersion),
});
export const encodeDeploymentWrite = encoderOf(DEPLOYMENT_CHANGED);
