/** The body of the `config` block for each example in docs/extending/src that needs one, by the name of its file. */
export const EXAMPLE_SETTINGS: Readonly<Record<string, string>> = {
  'company-tokens': 'key = "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"\naudience = "steppe"',
  // No deployment fails in that test, so nothing is sent.
  'deployment-webhook': 'url = "http://127.0.0.1:1/hook"',
  'derived-keys': 'seed = "a seed that is long enough for the example"',
  'file-secrets': 'directory = "secrets"',
  'greeting-extension': 'greeting = "Servus"',
  // `fetch` refuses this port, so nothing is sent.
  'log-shipper': 'url = "http://127.0.0.1:1/logs"',
  'owners-page': 'runbooks = "https://wiki.example.com/runbooks"',
  'place-by-price': 'highest_price = 8',
  'registry-policy': 'registries = ["registry.internal"]',
};
