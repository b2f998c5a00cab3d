// Package remote connects to the S3 endpoints that an administrator has defined in the control state.
//
// A client uses only the remote's own keys and address: no ambient credentials, no proxy from the environment, and no
// redirects. The keys are sealed by the cluster's sealing key and bound to the remote's name and URL.
//
// The package starts no goroutines beyond those of net/http, and writes nothing to disk.
package remote
