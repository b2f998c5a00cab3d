package node

import (
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/cmap/kms/vault"
)

// VaultConfig says how a node reaches Vault and logs in.
type VaultConfig = vault.Config

func vaultSettings() []Setting {
	return []Setting{
		{Name: "vault-address", Usage: "URL of the Vault or OpenBao that holds the keys of SSE-KMS",
			apply: trimmed(func(c *Config) *string { return &c.Vault.Address })},
		{Name: "vault-ca-file", Usage: "PEM certificates of Vault's CA (default: the system's)",
			apply: text(func(c *Config) *string { return &c.Vault.CAFile })},
		{Name: "vault-namespace", Usage: "namespace in Vault",
			apply: trimmed(func(c *Config) *string { return &c.Vault.Namespace })},
		{Name: "vault-transit-mount", Usage: "path of the transit engine (default: transit)",
			apply: trimmed(func(c *Config) *string { return &c.Vault.TransitMount })},
		{Name: "vault-auth-mount", Usage: "path of the login method (default: approle or kubernetes)",
			apply: trimmed(func(c *Config) *string { return &c.Vault.AuthMount })},
		{Name: "vault-token-file", Usage: "file with a Vault token",
			apply: text(func(c *Config) *string { return &c.Vault.TokenFile })},
		{Name: "vault-role-id", Usage: "role ID for an AppRole login",
			apply: trimmed(func(c *Config) *string { return &c.Vault.RoleID })},
		{Name: "vault-secret-id-file", Usage: "file with the AppRole's secret ID",
			apply: text(func(c *Config) *string { return &c.Vault.SecretIDFile })},
		{Name: "vault-kubernetes-role", Usage: "role for a Kubernetes login",
			apply: trimmed(func(c *Config) *string { return &c.Vault.KubernetesRole })},
		{Name: "vault-kubernetes-token-file", Usage: "file with the service account's token (default: the pod's)",
			apply: text(func(c *Config) *string { return &c.Vault.KubernetesTokenFile })},
	}
}

// openKMS does not wait for Vault.
func (n *node) openKMS(g *group) {
	c := kms.Config{State: n.replica, Now: n.machine.Lease, Log: n.log}
	if n.cfg.Vault.Address != "" {
		c.Service = vault.New(n.cfg.Vault, n.machine.Network, n.log)
	}
	n.kms = kms.New(c)
	n.metrics.MustRegister(n.kms.Metrics()...)
	g.start("key service", controlPhase, n.kms.Run)
}
