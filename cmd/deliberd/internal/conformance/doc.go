// Package conformance tests a Coalition member and its vault (C-01 to C-08 of Coalition
// Protocol v0.1) and a surface (C-17 to C-19, see [RunSurface]), and signs the report of any
// level. coalition/conform tests hosts.
//
// A [Host] is a one-node cluster behind a proxy that records every request. [Host.Run]
// opens a Coalition with two members of its own, lets the target join, plays a script,
// and judges what the target has sent, whether or not the host accepted it.
package conformance
