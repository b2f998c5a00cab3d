package aistore

import (
	"io"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// smallParts has copies of an upload's parts below ais.PartMin. AIStore joins parts of any size. The store, other sites and
// backends join only those of S3, and a stored part cannot be read. An upload of small parts therefore becomes an ordinary
// object, written from these copies. The stored parts remain the truth: a copy counts only if it has the ETag of its part.
type smallParts struct {
	used time.Time // guarded by Scratch.mu

	mu     sync.Mutex
	file   *scratchFile // nil once it is closed
	copies map[int]partCopy
}

// copyBytes is how much of a part is encrypted at once.
const copyBytes = 64 << 10

type partCopy struct {
	offset int64
	tag    ais.ETag
}

func isSmall(p ais.PartInfo) bool { return p.Size < ais.PartMin }

// completeSmall completes an upload that has a small part before its last.
func (r *request) completeSmall(on gate.Resource, stored *ais.PartPage) error {
	put := &ais.PutRequest{Bucket: on.Bucket, Name: on.Key}
	for _, p := range stored.Parts {
		if !isSmall(p) {
			return ais.NounErrorf(ais.Invalid, ais.NounPartSize, "either every part but the last has at least %d bytes, or every part has less", ais.PartMin)
		}
		put.Size += p.Size
	}
	err := r.Scratch.readParts(on.Upload, stored.Parts, func(content io.Reader) error {
		put.Body = content
		return r.store(put, keptAttributes(&stored.Upload.Attributes), nil, nothingToFinish)
	})
	if err == nil {
		_ = r.caller.CompleteByPut(on) // the object is stored, and an upload that stays open can be aborted
	}
	return err
}

// arrivingPart copies a part while it is being stored. It uses a file, because nothing bounds how many arrive at once.
type arrivingPart struct {
	file *scratchFile // nil if there is no copy
}

func (s *Scratch) receivePart() arrivingPart {
	file, _ := s.create() // as in keepPart, a failure is no error yet
	return arrivingPart{file}
}

// Write gives up the copy instead of failing.
func (p *arrivingPart) Write(content []byte) (int, error) {
	for piece := range slices.Chunk(content, copyBytes) {
		if p.file == nil {
			break
		}
		if _, err := p.file.Write(piece); err != nil {
			p.drop()
		}
	}
	return len(content), nil
}

func (p *arrivingPart) drop() {
	if p.file != nil {
		_ = p.file.Close() // it has only a copy
		p.file = nil
	}
}

// keepPart copies a part that has been stored. A failure is no error yet, because the last part of an upload needs no copy.
func (s *Scratch) keepPart(upload ais.WriteID, part ais.PartInfo, content io.Reader) {
	u := s.upload(upload)
	if u == nil {
		u = s.addUpload(upload)
	}
	if u == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.file == nil {
		return
	}
	offset := u.file.size
	_, err := io.Copy(u.file, content)
	u.file.buffer = nil
	if err == nil {
		u.copies[part.Number] = partCopy{offset, part.ETag}
	}
}

// readParts passes the content of parts to use.
func (s *Scratch) readParts(upload ais.WriteID, parts []ais.PartInfo, use func(io.Reader) error) error {
	u := s.upload(upload)
	if u == nil {
		u = &smallParts{}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	missing := slices.IndexFunc(parts, func(p ais.PartInfo) bool {
		kept, found := u.copies[p.Number]
		return !found || kept.tag != p.ETag
	})
	if missing >= 0 {
		return ais.Errorf(ais.Invalid, "parts below %d bytes are joined in a temporary file, which lacks part %d: the node has changed or restarted, "+
			"had no room, or has waited for an hour; upload the parts again, or use larger ones", ais.PartMin, parts[missing].Number)
	}
	sections := make([]io.Reader, len(parts))
	for i, p := range parts {
		sections[i] = u.file.section(u.copies[p.Number].offset, p.Size)
	}
	return use(io.MultiReader(sections...))
}

// upload returns nil if there are no copies of an upload.
func (s *Scratch) upload(id ais.WriteID) *smallParts {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := s.uploads[id]
	if u != nil {
		u.used = time.Now()
	}
	return u
}

// addUpload returns nil if there is no room.
func (s *Scratch) addUpload(id ais.WriteID) *smallParts {
	file, err := s.create()
	if err != nil {
		return nil
	}
	s.mu.Lock()
	u, overtaken := s.uploads[id]
	if !overtaken {
		u = &smallParts{used: time.Now(), file: file, copies: map[int]partCopy{}}
		s.uploads[id] = u
	}
	s.mu.Unlock()
	if overtaken {
		_ = file.Close() // it is empty
	}
	return u
}

func (s *Scratch) dropUpload(id ais.WriteID) {
	s.mu.Lock()
	u := s.uploads[id]
	delete(s.uploads, id)
	s.mu.Unlock()
	if u == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	_ = u.file.Close() // it has only copies
	u.file = nil
	u.copies = nil
}

func (s *Scratch) dropIdleUploads(age time.Duration) {
	var idle []ais.WriteID
	s.mu.Lock()
	for id, u := range s.uploads {
		if time.Since(u.used) >= age {
			idle = append(idle, id)
		}
	}
	s.mu.Unlock()
	for _, id := range idle {
		s.dropUpload(id)
	}
}
