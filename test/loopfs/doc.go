// Package loopfs mounts real filesystems on loop devices for tests. It needs root and the filesystem's mkfs.
package loopfs
