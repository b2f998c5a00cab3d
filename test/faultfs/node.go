package faultfs

import (
	"context"
	"path"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// node is a file or directory. What it does not have here is passed on without a fault.
type node struct {
	fs.LoopbackNode
	faults *FS
}

var _ interface {
	fs.NodeWrapChilder
	fs.NodeLookuper
	fs.NodeGetattrer
	fs.NodeSetattrer
	fs.NodeStatfser
	fs.NodeOpener
	fs.NodeOpendirHandler
	fs.NodeReader
	fs.NodeWriter
	fs.NodeFsyncer
	fs.NodeAllocater
	fs.NodeCreater
	fs.NodeMkdirer
	fs.NodeUnlinker
	fs.NodeRmdirer
	fs.NodeRenamer
	fs.NodeLinker
} = (*node)(nil)

// WrapChild gives the children faults, too.
func (n *node) WrapChild(_ context.Context, ops fs.InodeEmbedder) fs.InodeEmbedder {
	return &node{faults: n.faults, LoopbackNode: fs.LoopbackNode{RootData: ops.(*fs.LoopbackNode).RootData}}
}

func (n *node) path() string { return "/" + n.Path(n.Root()) }

func (n *node) before(ctx context.Context, op Ops) syscall.Errno {
	return n.faults.before(ctx, op, n.path)
}

func (n *node) beforeChild(ctx context.Context, op Ops, name string) syscall.Errno {
	return n.faults.before(ctx, op, func() string { return path.Join(n.path(), name) })
}

func (n *node) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if errno := n.beforeChild(ctx, Look, name); errno != 0 {
		return nil, errno
	}
	child, errno := n.LoopbackNode.Lookup(ctx, name, out)
	if errno == 0 && child.Mode()&syscall.S_IFREG != 0 {
		out.Size = uint64(n.faults.end(int64(out.Size), func() string { return path.Join(n.path(), name) }))
	}
	return child, errno
}

func (n *node) Getattr(ctx context.Context, f fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	if errno := n.before(ctx, Look); errno != 0 {
		return errno
	}
	errno := n.LoopbackNode.Getattr(ctx, f, out)
	if errno == 0 && out.Mode&syscall.S_IFREG != 0 {
		out.Size = uint64(n.faults.end(int64(out.Size), n.path))
	}
	return errno
}

func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	if errno := n.before(ctx, Space); errno != 0 {
		return errno
	}
	return n.LoopbackNode.Setattr(ctx, f, in, out)
}

func (n *node) Statfs(ctx context.Context, out *fuse.StatfsOut) syscall.Errno {
	if errno := n.before(ctx, Look); errno != 0 {
		return errno
	}
	return n.LoopbackNode.Statfs(ctx, out)
}

// Open leaves the page cache below in use: the buffers of FUSE are not aligned as O_DIRECT wants it.
func (n *node) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	if errno := n.before(ctx, Look); errno != 0 {
		return nil, 0, errno
	}
	f, _, errno := n.LoopbackNode.Open(ctx, flags&^syscall.O_DIRECT)
	return f, fuse.FOPEN_DIRECT_IO, errno
}

func (n *node) OpendirHandle(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	if errno := n.before(ctx, Look); errno != 0 {
		return nil, 0, errno
	}
	return n.LoopbackNode.OpendirHandle(ctx, flags)
}

func (n *node) Read(ctx context.Context, f fs.FileHandle, dest []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	if errno := n.before(ctx, Read); errno != 0 {
		return nil, errno
	}
	const whole = 1 << 62
	if end := n.faults.end(whole, n.path); end < whole {
		dest = dest[:max(0, min(int64(len(dest)), end-off))]
	}
	r, errno := f.(fs.FileReader).Read(ctx, dest, off)
	if errno != 0 || !n.faults.flips(n.path) {
		return r, errno
	}
	content, status := r.Bytes(dest)
	r.Done()
	if !status.Ok() {
		return nil, syscall.Errno(status)
	}
	const spacing = 4096
	for i := min(spacing, len(content)) / 2; i < len(content); i += spacing {
		content[i] ^= 0x10
	}
	return fuse.ReadResultData(content), 0
}

func (n *node) Write(ctx context.Context, f fs.FileHandle, data []byte, off int64) (uint32, syscall.Errno) {
	if errno := n.before(ctx, Write); errno != 0 {
		return 0, errno
	}
	return f.(fs.FileWriter).Write(ctx, data, off)
}

func (n *node) Allocate(ctx context.Context, f fs.FileHandle, off, size uint64, mode uint32) syscall.Errno {
	if errno := n.before(ctx, Space); errno != 0 {
		return errno
	}
	return f.(fs.FileAllocater).Allocate(ctx, off, size, mode)
}

// Fsync is for files, and for directories, whose handles cannot be synced.
func (n *node) Fsync(ctx context.Context, f fs.FileHandle, flags uint32) syscall.Errno {
	if errno := n.before(ctx, Sync); errno != 0 {
		return errno
	}
	if f, ok := f.(fs.FileFsyncer); ok {
		return f.Fsync(ctx, flags)
	}
	fd, err := syscall.Open(path.Join(n.RootData.Path, n.path()), syscall.O_RDONLY|syscall.O_DIRECTORY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return fs.ToErrno(err)
	}
	defer syscall.Close(fd)
	return fs.ToErrno(syscall.Fsync(fd))
}

func (n *node) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	if errno := n.beforeChild(ctx, Names, name); errno != 0 {
		return nil, nil, 0, errno
	}
	child, f, _, errno := n.LoopbackNode.Create(ctx, name, flags&^syscall.O_DIRECT, mode, out)
	return child, f, fuse.FOPEN_DIRECT_IO, errno
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if errno := n.beforeChild(ctx, Names, name); errno != 0 {
		return nil, errno
	}
	return n.LoopbackNode.Mkdir(ctx, name, mode, out)
}

func (n *node) Unlink(ctx context.Context, name string) syscall.Errno {
	if errno := n.beforeChild(ctx, Names, name); errno != 0 {
		return errno
	}
	return n.LoopbackNode.Unlink(ctx, name)
}

func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno {
	if errno := n.beforeChild(ctx, Names, name); errno != 0 {
		return errno
	}
	return n.LoopbackNode.Rmdir(ctx, name)
}

func (n *node) Rename(ctx context.Context, name string, parent fs.InodeEmbedder, to string, flags uint32) syscall.Errno {
	if errno := n.beforeChild(ctx, Names, name); errno != 0 {
		return errno
	}
	return n.LoopbackNode.Rename(ctx, name, parent, to, flags)
}

func (n *node) Link(ctx context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if errno := n.beforeChild(ctx, Names, name); errno != 0 {
		return nil, errno
	}
	return n.LoopbackNode.Link(ctx, target, name, out)
}
