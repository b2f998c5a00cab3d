package proxy

import (
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/syntax"
)

// copyAtSource has a large S3 copy made by a replica of its source, if the home of the destination is none. That node
// sends the bytes on as the receiver of an upload does, and the home only commits them. With the source on nodes A and B
// and the destination on C and B, the bytes go from B to C, and not from A to C and on to B.
//
// It is tried once. If it reports false, nothing was written, and the home makes the copy.
func (p *passage) copyAtSource(home Home) bool {
	if !p.isS3Copy() || !p.began.IsZero() {
		return false
	}
	bucket, name := p.copySource()
	first, ok := p.g.config.Places.Home(bucket, name)
	if !ok || name == "" {
		return false
	}
	replicas := append([]Home{first}, p.g.config.Places.Copies(bucket, name)...)
	hasSource := func(node ais.NodeID) bool {
		return slices.ContainsFunc(replicas, func(r Home) bool { return r.Node == node })
	}
	if hasSource(home.Node) {
		return false
	}
	self := p.g.config.Self
	span, isPart := syntax.ParseCopyRange(string(p.ctx.Request.Header.Peek("X-Amz-Copy-Source-Range")))
	size := span.Size
	if !isPart && hasSource(self) { // asking another node for the size would slow all small copies
		size = p.g.config.LocalSize(httpserver.Context(p.ctx), bucket, name)
	}
	if hasSource(self) && p.receivesAt(self, size) {
		return p.here()
	}
	for _, r := range replicas {
		if !r.Doubtful && !p.g.doubted(r.Node) && p.receivesAt(r.Node, size) {
			good, _ := p.ask(r) // a copy that was sent to a dead node would have an unknown outcome
			return good && p.passOn(r)
		}
	}
	return false
}

// takesCopy reports whether this node may serve a copy in place of the home. Its target checks the real size.
func (p *passage) takesCopy() bool { return p.isS3Copy() && p.receivesAt(p.g.config.Self, ais.PartMax) }

func (p *passage) isS3Copy() bool {
	return p.door == doorS3 && p.subject.copies && p.g.config.LocalSize != nil && len(p.ctx.Request.Header.Peek(headerUnpack)) == 0
}

// copySource reads x-amz-copy-source, without its version. The result only guides the choice of a node.
func (p *passage) copySource() (bucket, name string) {
	escaped, _, _ := strings.Cut(string(p.ctx.Request.Header.Peek("X-Amz-Copy-Source")), "?")
	source, _ := unescape(escaped) // the handler refuses a malformed one
	bucket, name, _ = strings.Cut(strings.TrimPrefix(source, "/"), "/")
	return bucket, name
}
