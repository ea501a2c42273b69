// The build makes `mcp-sdk.cjs` of this file, so that other commands need not read the protocol's SDK.

export { ProtocolError, ProtocolErrorCode, Server } from '@modelcontextprotocol/server'
export { StdioServerTransport, serveStdio } from '@modelcontextprotocol/server/stdio'
