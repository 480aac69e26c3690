import type ws = require('ws');

// Loaded on the first WebSocket, to shorten the start of an agent.
const loadWs = (): { readonly WebSocketServer: typeof ws.WebSocketServer } => require('ws');

export = loadWs;
