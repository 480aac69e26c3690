import type * as http from '@steppe/http';
import { token } from '@steppe/runtime/di';

/** Contribution point: routes of the HTTP API. */
export type HttpRouteContribution = http.HttpRouteContribution;
export const HttpRouteContribution = token<http.HttpRouteContribution>('@steppe/agent/HttpRouteContribution');
