package aistore

import "github.com/ais/ais/proxy/member"

// NewSpill implements member.Tables.NewSpill.
func (s *Scratch) NewSpill() (member.Spill, error) {
	f, err := s.create()
	if err != nil {
		return nil, err
	}
	return f, nil
}

// ReadAt implements io.ReaderAt.
func (f *scratchFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := f.file.ReadAt(p, offset)
	f.keystream(offset).XORKeyStream(p[:n], p[:n])
	return n, err
}
