//go:build linux

package minioserver

import (
	"strings"

	"github.com/ais/ais"
)

// protections are the variables whose loss would weaken encryption or sign-in, by prefix. The first match counts.
var protections = [...]struct{ prefixes, loses, instead string }{
	{"MINIO_KMS_AUTO_ENCRYPTION MINIO_SSE_AUTO_ENCRYPTION", "objects would be stored unencrypted",
		"set default encryption on each bucket, for example with 'mc encrypt set sse-s3'"},
	{"MINIO_KMS_ MINIO_SSE_", "objects would not be protected by that key",
		"set AIS_CLUSTER_SECRET or AIS_VAULT_ADDRESS, which protect the keys that ais generates"},
	{"MINIO_CERT_PASSWD", "the private key could not be read", "store the key without a password"},
	{"MINIO_IDENTITY_", "sign-in would not go through that provider", "define it with 'ais identity add' once the server runs"},
	{"MINIO_POLICY_ MINIO_IAM_ MINIO_ETCD_", "access would not be decided by that service", "use 'ais policy set' and 'ais user create'"},
	{"MINIO_API_ROOT_ACCESS", "the root key would work", "remove the root variables too, and keep the generated root key offline"},
	{"MINIO_WORM", "objects could be changed and deleted", "create the buckets with object lock"},
	{"MINIO_CONFIG", "the keys and certificates in that file would be lost", "use MINIO_CONFIG_ENV_FILE"},
}

// refuseWeakening fails if an ignored variable protects something.
func (s *Server) refuseWeakening() error {
	for _, name := range s.env.unused() {
		if s.env.protectsNothing(name) {
			continue
		}
		for _, p := range protections {
			for prefix := range strings.FieldsSeq(p.prefixes) {
				if strings.HasPrefix(name, prefix) && (prefix != "MINIO_CONFIG" || name == prefix) {
					return ais.Errorf(ais.Invalid, "%s is not supported, and without it %s. Instead, %s.\nRemove the variable, or run:\n\n"+
						"  ais node --dir %s --listen %s%s", name, p.loses, p.instead, s.Node["dir"], s.Node["listen"], importAdvice(s.Dir))
				}
			}
		}
	}
	return nil
}

// protectsNothing reports whether a variable is a switch that asks for no protection.
func (e *environment) protectsNothing(name string) bool {
	on, err := parseSwitch(e.values[name])
	return err == nil && on == (name == "MINIO_API_ROOT_ACCESS")
}
