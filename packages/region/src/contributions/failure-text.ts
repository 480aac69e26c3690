export { failureText } from '@steppe/extension/internal';
