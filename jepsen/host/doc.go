// Package host gives a process what would be a machine of its own, with parts that
// can be made to fail: a network namespace, a file system, its fsync calls, its
// wall clock. It knows nothing of deliberd, and works on Linux only.
//
// Namespaces have no names and processes die with the harness, so a harness that
// crashes leaves nothing behind but its [Workspace], which [Clean] removes.
package host
