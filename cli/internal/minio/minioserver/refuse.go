//go:build linux

package minioserver

import (
	"strings"

	"github.com/ais/ais"
)

// protections are the variables that turn on a protection which ais would not give. All others, including those that only tune
// one of these, can be ignored.
var protections = [...]struct{ names, loses, instead string }{
	{"MINIO_KMS_AUTO_ENCRYPTION MINIO_SSE_AUTO_ENCRYPTION", "objects would be stored unencrypted",
		"set default encryption on each bucket, for example with 'mc encrypt set sse-s3'"},
	{"MINIO_KMS_SECRET_KEY MINIO_KMS_MASTER_KEY MINIO_SSE_MASTER_KEY MINIO_KMS_SERVER MINIO_KMS_KES_ENDPOINT MINIO_KMS_VAULT_ENDPOINT MINIO_SSE_VAULT_ENDPOINT",
		"objects would not be protected by that key", "set AIS_CLUSTER_SECRET or AIS_VAULT_ADDRESS, which protect the keys that ais generates"},
	{"MINIO_CERT_PASSWD", "the private key could not be read", "store the key without a password"},
	{"MINIO_IDENTITY_LDAP_SERVER_ADDR", "local users, whom MinIO locks out beside LDAP, could sign in", "define the provider with 'ais identity add' once the server runs"},
	{"MINIO_POLICY_PLUGIN_URL MINIO_POLICY_OPA_URL MINIO_IAM_OPA_URL MINIO_ETCD_ENDPOINTS", "access would not be decided by that service",
		"use 'ais policy set' and 'ais user create'"},
	{RootAccessVariable, "the root key would work", "remove the root variables too, and keep the generated root key offline"},
	{"MINIO_WORM", "objects could be changed and deleted", "create the buckets with object lock"},
	{"MINIO_CONFIG", "the keys and certificates in that file would be lost", "use MINIO_CONFIG_ENV_FILE"},
}

// RootAccessVariable disables MinIO's root key with every value but "on".
const RootAccessVariable = "MINIO_API_ROOT_ACCESS"

// refuseWeakening fails if an ignored variable protects something.
func (s *Server) refuseWeakening() error {
	for _, p := range protections {
		for name := range strings.FieldsSeq(p.names) {
			if s.protects(name) {
				return ais.Errorf(ais.Invalid, "%s is not supported, and without it %s. Instead, %s.\nRemove the variable, or run:\n\n"+
					"  ais node --dir %s --listen %s%s", name, p.loses, p.instead, s.Node["dir"], s.Node["listen"], importAdvice(s.Dir))
			}
		}
	}
	return nil
}

// protects reports whether one of the protections is turned on.
func (s *Server) protects(name string) bool {
	isOff := func(name string) bool {
		on, err := parseSwitch(s.Getenv(name))
		return s.Getenv(name) != "" && err == nil && !on
	}
	switch {
	case s.Getenv(name) == "":
		return false
	case name == RootAccessVariable:
		return s.Getenv(name) != "on"
	case name == "MINIO_CERT_PASSWD":
		return s.Node["tls-key"] != ""
	case name == "MINIO_IDENTITY_LDAP_SERVER_ADDR":
		return !isOff("MINIO_IDENTITY_LDAP_ENABLE")
	}
	return !isOff(name)
}
