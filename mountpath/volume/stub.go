package volume

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/mountpath/volume/format"
)

// A stub is a COMMIT whose parts name no write. It keeps the size, number, ETag and checksum of each part. The extents of the
// record that it replaces die as they do after an overwrite.

// stubRoom is the metadata that a new stub leaves free, so that a restore can always be recorded.
const stubRoom = ais.ArchiveErrorMax

// Content is the payload that a stub gets back: Inline, or one staged write for each of its parts.
type Content struct {
	Inline []byte
	Parts  []*Staged
}

func (r *row) stub() bool { return r.Kind == rowCommit && r.Writes == 0 && r.Size > 0 }

// setContent gives an amended record the payload that its new archive state calls for. was is the version before the change.
func (t *Tx) setContent(o *op, was *ais.Object, content *Content) (err error) {
	var parts []format.CommitPart
	if o.rec.Type == format.TypeCommit {
		if parts, err = format.DecodeCommit(o.payload); err != nil {
			return err
		}
	}
	before, after := was.Attributes.Archive.IsStub(), o.meta.Attributes.Archive.IsStub()
	switch {
	case (content != nil) != (before && !after):
		return ais.NounErrorf(ais.Precondition, ais.NounArchived, "%q: content is needed to end a stub, and only then", was.Name)
	case content != nil:
		return t.refill(o, parts, content)
	case after && !before:
		return o.release(was, parts)
	}
	o.writes = writesOfParts(parts)
	return nil
}

// release turns the record into a stub.
func (o *op) release(was *ais.Object, parts []format.CommitPart) error {
	a := &o.meta.Attributes
	if !a.Archive.Verified() || was.Size == 0 {
		return ais.NounErrorf(ais.Precondition, ais.NounArchived, "%q has no verified copy in the archive", was.Name)
	}
	// The keys of encrypted parts derive from their write ids, and staged parts get new ones.
	pieces := make([]sse.Piece, len(parts))
	for i := range parts {
		pieces[i] = sse.Piece{Write: parts[i].Write, Size: int64(parts[i].Size)}
		parts[i].Write, parts[i].Extents, parts[i].ExtentSize = ais.WriteID{}, 0, 0
	}
	o.meta.Saved = 0
	a.Encryption = sse.Carry(a.Encryption, pieces)
	if n := len(format.AppendMeta(nil, &o.meta)); n > ais.MetadataMax-stubRoom {
		return ais.Errorf(ais.Invalid, "the stub of %q would have %d bytes of metadata: at most %d", was.Name, n, ais.MetadataMax-stubRoom)
	}
	if len(parts) == 0 {
		parts = []format.CommitPart{{Size: uint64(o.rec.Logical)}}
	}
	o.rec.Type, o.payload = format.TypeCommit, format.AppendCommit(nil, parts)
	return nil
}

// refill turns a stub into a record with content.
func (t *Tx) refill(o *op, parts []format.CommitPart, content *Content) error {
	if content.Parts == nil && o.meta.PartCount == 0 && format.LogicalLen(len(content.Inline)) == o.rec.Logical {
		o.rec.Type = format.TypePut
		t.setInline(o, content.Inline)
		return nil
	}
	if !slices.EqualFunc(parts, content.Parts, func(p format.CommitPart, g *Staged) bool { return int64(p.Size) == g.size }) {
		return ais.Errorf(ais.Invalid, "the staged content of %q does not have the parts of its stub", o.rec.Key)
	}
	for i, g := range content.Parts {
		if g.s.isDead(g.first) {
			return ais.Errorf(ais.StaleMap, "slot %d was dropped from this mountpath while the content was being received", g.slot)
		}
		parts[i].Write, parts[i].Extents, parts[i].ExtentSize = g.write, g.sequence, ais.ExtentMax
		o.meta.Saved += g.saved
	}
	o.payload, o.writes = format.AppendCommit(nil, parts), writesOfParts(parts)
	return nil
}
