package node

import (
	"log/slog"
	"path/filepath"

	"github.com/ais/ais/internal/httpserver"
)

// OpenCertificate reads the certificates of the public port. Only TLSCert must be usable.
func (c *Config) OpenCertificate(log *slog.Logger) (*httpserver.Certificate, error) {
	certificate, err := httpserver.OpenCertificate(c.TLSCert, c.TLSKey, log)
	if err != nil {
		return nil, err
	}
	for _, folder := range c.TLSFolders {
		if err := certificate.Add(filepath.Join(folder, "public.crt"), filepath.Join(folder, "private.key")); err != nil {
			log.Warn("a further certificate is not served", "err", err)
		}
	}
	return certificate, nil
}
