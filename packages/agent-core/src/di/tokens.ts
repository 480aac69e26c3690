import { token } from '@steppe/runtime/di';
import type { TLSSocket } from 'node:tls';
import type * as http from '@steppe/http';
import type { RequestAdmission as RequestAdmissionType } from '@steppe/http/internal';
import type { Express } from 'express';
import type * as core from '../index.js';
import type { LocalMember as LocalMemberType } from '../lifecycle/local-member.js';
import type { PauseGuard } from '../lifecycle/pause-guard.js';
import type {
  StalledAgents as StalledAgentsType,
  TokenSubstitution as TokenSubstitutionType,
} from '../relay/api-relay.js';

/** The identity of this agent. */
export type AgentIdentity = core.AgentIdentity;
export const AgentIdentity = token<core.AgentIdentity>('@steppe/agent/AgentIdentity');

/** The process that runs the agent: its environment, its output, and a way to reload its configuration. */
export type AgentHost = core.AgentHost;
export const AgentHost = token<core.AgentHost>('@steppe/agent/AgentHost');

export { HealthCheck, HttpRouteContribution } from '@steppe/extension';

/** Replaceable: the Express application, the same as `agent.app`. Bound by `expressModule`. */
export type ExpressApp = Express;
export const ExpressApp = token<Express>('@steppe/agent/ExpressApp');

/** Contribution point: middleware and routes on the Express app. */
export type ExpressContribution = http.ExpressContribution;
export const ExpressContribution = token<http.ExpressContribution>('@steppe/agent/ExpressContribution');

/** Contribution point: sections of the statistics in `GET /v1/agent/self`. */
export type StatsSection = core.StatsSection;
export const StatsSection = token<core.StatsSection>('@steppe/agent/StatsSection');

/** Contribution point: services that apply a reloaded configuration. */
export type Reloadable = core.Reloadable;
export const Reloadable = token<core.Reloadable>('@steppe/agent/Reloadable');

/** Replaceable: maps errors to HTTP status and text. */
export type HttpErrorMapper = http.HttpErrorMapper;
export const HttpErrorMapper = token<http.HttpErrorMapper>('@steppe/agent/HttpErrorMapper');

/** Replaceable: the built-in mapper, for wrapping. */
export const DefaultHttpErrorMapper = token<http.HttpErrorMapper>('@steppe/agent/DefaultHttpErrorMapper');

/** Replaceable: finds the agent that a request targets. */
export type TargetResolver = http.TargetResolver;
export const TargetResolver = token<http.TargetResolver>('@steppe/agent/TargetResolver');

/** The composed agent: the root of the container. */
export type Agent = core.Agent;
export const Agent = token<core.Agent>('@steppe/agent/Agent');

/** Addresses where other agents reach this one. */
export type AgentAddresses = core.AgentAddresses;
export const AgentAddresses = token<core.AgentAddresses>('@steppe/agent/AgentAddresses');

/** Optional: whether the agent opens the HTTP addresses of its configuration; default true. */
export interface HttpListenerSwitch {
  readonly isOn: boolean;
}
export const HttpListenerSwitch = token<HttpListenerSwitch>('@steppe/agent/HttpListenerSwitch');

/** Contribution point: HTTP statuses of error codes. */
export type ErrorTable = http.ErrorTable;
export const ErrorTable = token<http.ErrorTable>('@steppe/agent/ErrorTable');

/** Only the server role binds this token. */
export type LocalMember = LocalMemberType;
export const LocalMember = token<LocalMemberType>('@steppe/agent/LocalMember');

/** Only the server role binds this token. */
export type TokenSubstitution = TokenSubstitutionType;
export const TokenSubstitution = token<TokenSubstitutionType>('@steppe/agent/TokenSubstitution');

/** Only the server role binds this token. */
export type StalledAgents = StalledAgentsType;
export const StalledAgents = token<StalledAgentsType>('@steppe/agent/StalledAgents');

/** Delays and rejects requests while a server is starting. Only bound with the server role. */
export type RequestAdmission = RequestAdmissionType;
export const RequestAdmission = token<RequestAdmissionType>('@steppe/agent/RequestAdmission');

/** Closes an HTTPS connection whose client certificate is revoked. Only servers have it. */
export const ClientCertificateCheck = token<(socket: TLSSocket) => void>('@steppe/agent-core/ClientCertificateCheck');

/** The guards that refuse a harmful pause of a server and of a client. Each is bound if the agent has that role. */
export const ServerPauseGuard = token<PauseGuard>('@steppe/agent/ServerPauseGuard');
export const ClientPauseGuard = token<PauseGuard>('@steppe/agent/ClientPauseGuard');
