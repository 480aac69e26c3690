export { GROUP_INTERFACE } from '../interpolation/port-variables.js';
