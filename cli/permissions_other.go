//go:build !unix

package cli

import "os"

// copyPermissions does nothing: on Windows a new file inherits the access list of its directory.
func copyPermissions(*os.File, os.FileInfo) {}
