import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { InteractionResults, Provider } from 'oidc-provider';

/** The path of the page, before the ID of the interaction. */
export const LOGIN_PAGE = '/login/';

const page = (problem: string): string => `<!doctype html>
<html lang="en">
<title>Test provider</title>
<h1>Test provider</h1>
<p role="status">${problem}</p>
<form method="post">
  <label>Account <input name="account" autofocus></label>
  <button>Log in</button>
  <button name="deny" value="1">Deny</button>
</form>
</html>`;

/** Asks for the name of an account, and grants all requested scopes. */
export async function serveLoginPage(
  provider: Provider,
  accounts: Readonly<Record<string, unknown>>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const finish = (result: InteractionResults): Promise<void> =>
    provider.interactionFinished(request, response, result, { mergeWithLastSubmission: false });
  try {
    const { params } = await provider.interactionDetails(request, response);
    const form = new URLSearchParams(await text(request));
    const accountId = form.get('account');
    if (form.has('deny')) await finish({ error: 'access_denied', error_description: 'the user denied the request' });
    else if (accountId !== null && accountId in accounts) {
      const grant = new provider.Grant({ accountId, clientId: String(params['client_id']) });
      grant.addOIDCScope(String(params['scope']));
      await finish({ login: { accountId }, consent: { grantId: await grant.save() } });
    } else {
      response.writeHead(accountId === null ? 200 : 403, { 'Content-Type': 'text/html; charset=utf-8' });
      response.end(page(accountId === null ? '' : 'Unknown account.'));
    }
  } catch (error) {
    response.writeHead(400, { 'Content-Type': 'text/plain' }).end(String(error));
  }
}
