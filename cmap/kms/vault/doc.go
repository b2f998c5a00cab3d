// Package vault is a client of the transit engine of Vault and OpenBao. It implements kms.Service.
//
// Credentials and CA certificates are read from their files whenever they are needed, so they can be replaced while a node
// runs, and a missing one stops no start. The token of a login stays in memory. The package starts no goroutine.
package vault
