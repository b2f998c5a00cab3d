// Package keyring opens the keys that the control state holds wrapped by the cluster secret, and keeps them wrapped by
// the current one. These are the sealing key, which protects the secrets of access keys, remotes and block devices,
// and the root keys of encrypted objects.
//
// Each key is created by the first node that needs it. Opened keys stay in memory and are never written.
//
// After a change of the secret, a node that can still open a key wraps it again, but only once every node that is not
// out has confirmed the same secret. So a rolling change takes no key from a node, and a secret that was mistyped on one
// node never becomes the only way to a key. Each key is replaced by one command that names the wrapping it replaces, so
// a crash or a race leaves either the old wrapping or the new one.
package keyring
