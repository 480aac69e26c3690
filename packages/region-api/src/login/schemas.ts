import { named, objectOf, TEXT } from '@steppe/http/schema';

const described = (description: string) => ({ ...TEXT, description });

const BEGIN = {
  AuthMethodName: TEXT,
  ClientNonce: described('A new random text for each login, the same in both of its requests.'),
  RedirectURI: described('Where the provider sends the browser; one of `AllowedRedirectURIs`.'),
};

export const LOGIN_REQUEST = named(
  'ACLLoginRequest',
  objectOf({ AuthMethodName: TEXT, LoginToken: described('A JWT.') }),
);

export const AUTH_URL_REQUEST = named('ACLOIDCAuthURLRequest', objectOf(BEGIN));

export const AUTH_URL = named(
  'ACLOIDCAuthURLResponse',
  objectOf({ AuthURL: described('The page of the provider at which the user logs in.') }),
);

export const COMPLETE_AUTH_REQUEST = named(
  'ACLOIDCCompleteAuthRequest',
  objectOf(
    {
      ...BEGIN,
      Code: described('The parameter `code` of the callback.'),
      State: described('The parameter `state` of the callback.'),
    },
    { Iss: described('The parameter `iss` of the callback; empty if there is none.') },
  ),
);
