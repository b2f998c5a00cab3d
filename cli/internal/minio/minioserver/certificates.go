//go:build linux

package minioserver

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// readCertificates looks in the directory that a flag names. Without one it looks in MinIO's default, and then in that of Silo,
// a fork of MinIO.
func (s *Server) readCertificates(in *Input) error {
	dir := in.Flags["certs-dir"]
	if config := in.Flags["config-dir"]; dir == "" && config != "" {
		return s.readCertificatesIn(filepath.Join(config, "certs"))
	}
	if dir != "" {
		if !exists(dir) { // MinIO's Helm chart names it also without TLS
			s.Ignored = append(s.Ignored, "--certs-dir "+dir+", which does not exist, so the server uses plain HTTP")
			return nil
		}
		if !isDir(dir) {
			return ais.Errorf(ais.Invalid, "cannot read the certificates: %s is not a directory that this user can open", dir)
		}
		return s.readCertificatesIn(dir)
	}
	for _, program := range []string{".minio", ".silo"} {
		err := s.readCertificatesIn(filepath.Join(cmp.Or(s.Getenv("HOME"), "/root"), program, "certs"))
		if err != nil || s.Node["tls-cert"] != "" {
			return err
		}
	}
	return nil
}

func (s *Server) readCertificatesIn(dir string) error {
	if !isDir(dir) {
		return nil
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return ais.Errorf(ais.Invalid, "cannot read the certificates: %w", err)
	}
	files := map[string]string{"public.crt": "tls-cert", "private.key": "tls-key"}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if setting, ok := files[e.Name()]; ok {
			s.Node[setting] = path
			delete(files, e.Name())
		} else if isFile(filepath.Join(path, "public.crt")) && e.Name() != "CAs" && !strings.HasPrefix(e.Name(), "..") {
			s.Certificates = append(s.Certificates, path)
		} else if inside, _ := os.ReadDir(path); e.Name() == "CAs" && len(inside) > 0 {
			s.Ignored = append(s.Ignored, path)
		}
	}
	if len(files) == 1 || len(files) == 2 && len(s.Certificates) > 0 {
		return ais.Errorf(ais.Invalid, "%s lacks %s, so the server would use plain HTTP: put public.crt and private.key there",
			dir, strings.Join(slices.Sorted(maps.Keys(files)), " and "))
	}
	return nil
}
