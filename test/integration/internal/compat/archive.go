package compat

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/zstd"
)

// windowBytes lets the compressor find the replicas of a fixture's data. It is the most that the zstd command reads by default.
const windowBytes = 128 << 20

// Pack writes the content of a directory to a .tar.zst file.
func Pack(dir, file string) error {
	var packed bytes.Buffer
	compressor, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithWindowSize(windowBytes))
	if err != nil {
		return err
	}
	archive := tar.NewWriter(compressor)
	err = errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), compressor.Close(), os.MkdirAll(filepath.Dir(file), 0o755))
	if err != nil {
		return fmt.Errorf("pack %s: %w", dir, err)
	}
	return os.WriteFile(file, packed.Bytes(), 0o644)
}

// Unpack writes what Pack has stored into a directory.
func Unpack(file, dir string) error {
	packed, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	plain, err := zstd.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	defer plain.Close()
	archive := tar.NewReader(plain)
	for {
		header, err := archive.Next()
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = unpackEntry(header, archive, dir)
		}
		if err != nil {
			return fmt.Errorf("unpack %s: %w", file, err)
		}
	}
}

func unpackEntry(header *tar.Header, content io.Reader, dir string) error {
	if !filepath.IsLocal(header.Name) {
		return fmt.Errorf("%q is outside the directory", header.Name)
	}
	path, mode := filepath.Join(dir, header.Name), header.FileInfo().Mode()
	if mode.IsDir() {
		return os.MkdirAll(path, mode.Perm())
	}
	out, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode.Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(out, content)
	return errors.Join(err, out.Close())
}
