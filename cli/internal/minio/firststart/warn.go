//go:build linux

package firststart

import (
	"log/slog"
	"slices"

	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

// Warn names the directories of a node that hold MinIO's data, unless the node has started before.
func Warn(log *slog.Logger, c node.Config) {
	if exists(c.Dir, nodeFile) {
		return
	}
	for _, dir := range slices.Concat([]string{c.Dir}, c.Mountpaths, c.CapacityMountpaths) {
		if miniodrive.Holds(dir) {
			log.Warn("this directory holds MinIO's data, which 'ais node' does not serve; 'ais import --drive DIR' copies a single drive "+
				"into this cluster, and 'ais server DIR' takes over one that no node uses; for several drives, use 'ais import REMOTE'", "dir", dir)
		}
	}
}
