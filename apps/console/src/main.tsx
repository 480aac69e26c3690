import { render } from 'preact';
import { App } from './app.js';
import { isOidcCallback } from './data/login/logins.js';
import { signInOnce } from './data/one-time-token.js';
import { OidcCallback } from './pages/oidc-callback.js';

// A token that was already used leaves the user signed out.
await signInOnce().catch(() => undefined);
const place = document.querySelector('#app');
if (place !== null) render(isOidcCallback() ? <OidcCallback /> : <App />, place);
