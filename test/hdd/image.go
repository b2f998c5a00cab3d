package hdd

import (
	"context"
	"log/slog"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

const (
	imageName  = "image"
	imageBytes = 256 << 30
	queueDepth = 32
)

// image presents a drive as a FUSE file.
type image struct {
	fs.Inode
	drive *drive
}

// mountImage mounts a filesystem whose only file is the drive.
func mountImage(dir string, d *drive) (*fuse.Server, error) {
	root := &fs.Inode{}
	return fs.Mount(dir, root, &fs.Options{
		AttrTimeout:  new(time.Hour),
		EntryTimeout: new(time.Hour),
		MountOptions: fuse.MountOptions{
			DirectMountStrict: true,
			MaxWrite:          1 << 20,
			MaxBackground:     queueDepth,
			DisableXAttrs:     true,
			DisableSplice:     true,
			Logger:            slog.NewLogLogger(slog.DiscardHandler, slog.LevelInfo), // it takes a lazy unmount for an error
			ExtraCapabilities: fuse.CAP_ASYNC_DIO,                                     // or the drive would see one request at a time
		},
		OnAdd: func(ctx context.Context) {
			root.AddChild(imageName, root.NewPersistentInode(ctx, &image{drive: d}, fs.StableAttr{}), false)
		},
	})
}

func (*image) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode = 0o600
	out.Size = imageBytes
	return fs.OK
}

func (*image) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) {
	return nil, fuse.FOPEN_DIRECT_IO, fs.OK
}

func (i *image) Read(_ context.Context, _ fs.FileHandle, to []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	i.drive.read(to, off)
	return fuse.ReadResultData(to), fs.OK
}

func (i *image) Write(_ context.Context, _ fs.FileHandle, from []byte, off int64) (uint32, syscall.Errno) {
	i.drive.write(from, off)
	return uint32(len(from)), fs.OK
}

func (i *image) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno {
	i.drive.flush()
	return fs.OK
}
