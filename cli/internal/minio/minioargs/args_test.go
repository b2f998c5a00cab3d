package minioargs

import (
	"strings"
	"testing"
)

func TestNormalize(t *testing.T) {
	for given, want := range map[string]string{
		"server /data":                         "server /data",
		"minio server /data":                   "server /data",
		"--quiet -S /certs server /data -json": "server --quiet --certs-dir /certs /data --json",
		"-address=:9 server -C /etc/minio d":   "server --address=:9 --config-dir /etc/minio d",
		"--certs-dir server server server":     "server --certs-dir server server",
		"server --address":                     "server --address",
		"server --unknown - quiet":             "server --unknown - quiet",
		"--json ls server":                     "--json ls server",
		"--profile server ls":                  "--profile server ls",
		"--json":                               "--json",
		"minio":                                "minio",
		"":                                     "",
	} {
		if got := strings.Join(Normalize(strings.Fields(given)), " "); got != want {
			t.Errorf("%q: got %q, want %q", given, got, want)
		}
	}
}
