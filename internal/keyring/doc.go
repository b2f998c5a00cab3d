// Package keyring opens the keys that the control state holds wrapped by the cluster secret: the sealing key, which
// protects the secrets of access keys, and the root keys of encrypted objects.
//
// Each key is created by the first node that needs it. Opened keys stay in memory and are never written.
package keyring
