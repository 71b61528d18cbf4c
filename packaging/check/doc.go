// Package check tests the Containerfile, the Compose file and the StatefulSet without a container
// engine. It is a module of its own, so that deliberd does not depend on Kubernetes.
//
// Its tests mount file systems and create network interfaces, so .ci/packages runs them as root
// in mount, network and PID namespaces of their own. Elsewhere they skip.
package check
