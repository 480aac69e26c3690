export { HttpRouteContribution } from './route-contribution.js';
