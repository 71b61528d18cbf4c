// Package mcp lets agents take part through the Model Context Protocol
// (Deliberatic §7.2), in every version from 2024-11-05 to 2026-07-28.
//
// A [Server] offers tool sets. It holds no rules: a tool signs an action or runs a
// query as the [Participant] who calls, through package client, and the machines
// decide. [Server.ServeStdio] serves one participant whose key is local, and
// [Server.Handler] all who hold a token of the node. Package protocols has the tools of
// Deliberatic, ACP and Agora.
//
// A further [Toolset] adds its tools with [Server.AddTool]. Its handlers answer
// with [Result], or return an error, which the caller gets as a [Failure].
package mcp
