import { DEPLOYMENT_WIRE } from '@steppe/domain';
import { INTEGER, named, objectOf, orNull, TEXT, withFields, written } from '@steppe/http/schema';
import { DEPLOYMENT_STATUS } from '../shared/statuses.js';

export const DEPLOYMENT = written(DEPLOYMENT_WIRE, withFields('Deployment', { Status: DEPLOYMENT_STATUS }));

/** The reply to every change of a deployment. */
export const DEPLOYMENT_CHANGED = named(
  'DeploymentUpdateResponse',
  objectOf({
    DeploymentModifyIndex: INTEGER,
    EvalCreateIndex: INTEGER,
    EvalID: TEXT,
    Index: INTEGER,
    RevertedJobVersion: orNull(INTEGER),
  }),
);
