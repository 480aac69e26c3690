import { render } from 'preact';
import { App } from './app.js';
import { isOidcCallback } from './data/login/logins.js';
import { signInOnce } from './data/one-time-token.js';
import { OidcCallback } from './pages/oidc-callback.js';

await signInOnce();
const place = document.querySelector('#app');
if (place !== null) render(isOidcCallback() ? <OidcCallback /> : <App />, place);
