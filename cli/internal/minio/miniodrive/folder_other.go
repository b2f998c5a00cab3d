//go:build !unix

package miniodrive

import "os"

func (d *Drive) openFolder(name string) (*os.File, error) { return d.root.Open(name) }
